package io.cairn.consensus.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.common.concurrent.TaskGroup;
import io.cairn.common.snapshot.CorruptSnapshotException;
import io.cairn.common.snapshot.IncomingFiles.Missing;
import io.cairn.common.snapshot.Manifest;
import io.cairn.common.snapshot.SnapshotInfo;
import io.cairn.consensus.apply.AppliedEntries;
import io.cairn.store.Store;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.offline.Inspection;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.store.snapshot.IncomingSnapshot;
import io.cairn.store.snapshot.Snapshot;
import io.cairn.store.snapshot.SnapshotStore;
import io.cairn.testkit.LossyDisk;
import io.cairn.testkit.LossyDisks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * A received snapshot replaces the log it covers, which Ratis purges as soon as it is notified of the snapshot. By
 * then, both the snapshot and the store built from it must survive a power loss.
 */
@Tag("root")
class InstallPowerLossIT {
    private static final int ENTRIES = 200;
    private static final StoreOptions SMALL = new StoreOptions(1 << 20, 1 << 20);

    @RegisterExtension
    final LossyDisks disks = new LossyDisks();

    @TempDir
    Path directory;

    private LossyDisk disk;
    private Snapshot sent;

    /** Creates another peer's snapshot, and a disk with an empty peer's directory. */
    @BeforeEach
    void send() throws IOException {
        try (AppliedEntries entries = new AppliedEntries(directory.resolve("sender"))) {
            entries.configuration(List.of(new Participant(1, "1", true), new Participant(2, "2", true)));
            while (entries.last() < ENTRIES) {
                entries.put();
            }
            SnapshotInfo info = new SnapshotInfo(1, ENTRIES, 1, 1, 9);
            sent = SnapshotStore.open(directory.resolve("sent"), 2)
                    .create(info, entries.store()::writeCheckpoint, () -> false);
        }
        disk = disks.on(directory.resolve("disk"));
    }

    private Path on(String name) {
        return disk.directory().resolve(name);
    }

    private Path receive() throws IOException {
        SnapshotStore source = SnapshotStore.open(directory.resolve("sent"), 2);
        try (IncomingSnapshot incoming = IncomingSnapshot.begin(
                on("incoming"), sent.manifest(), file -> {}, new TaskGroup(Runnable::run), new HashSet<>())) {
            Missing next = incoming.nextMissing(0, SnapshotStore.MAX_CHUNK);
            while (next != null) {
                incoming.write(
                        next.file(),
                        next.offset(),
                        ByteBuffer.wrap(source.read(sent, next.file(), next.offset(), next.length())));
                next = incoming.nextMissing(0, SnapshotStore.MAX_CHUNK);
            }
            return incoming.finish();
        }
    }

    private void verifyReceived() throws IOException {
        Snapshot kept =
                new Snapshot(on("incoming"), Manifest.read(on("incoming").resolve(Manifest.NAME)));
        assertEquals(sent.manifest(), kept.manifest());
        for (var file : kept.manifest().files()) {
            SnapshotStore.verify(kept, file.name());
        }
    }

    @Test
    void shouldKeepASnapshotThatWasReceived() throws IOException {
        disk.sync();
        receive();
        disk.cut();
        disk.powerOn();
        verifyReceived();
    }

    /** Control case: the same files, merely copied, show that the disk does lose unsynced data. */
    @Test
    void shouldLoseOneThatWasOnlyWritten() throws IOException {
        disk.sync();
        Path files = Files.createDirectories(on("incoming").resolve(Manifest.FILES));
        for (var file : sent.manifest().files()) {
            Files.copy(sent.files().resolve(file.name()), files.resolve(file.name()));
        }
        Files.write(on("incoming").resolve(Manifest.NAME), sent.manifest().encode());
        verifyReceived();
        disk.cut();
        disk.powerOn();
        assertThrows(CorruptSnapshotException.class, this::verifyReceived);
    }

    @Test
    void shouldKeepAStoreThatWasInstalled() throws IOException {
        Store store = Store.open(on("store"), SMALL);
        disk.sync();
        Snapshot received = new Snapshot(receive(), sent.manifest());
        store.install(received.files());
        assertEquals(ENTRIES, store.lastEntry().index());
        disk.cut();
        store.close();
        disk.powerOn();
        Inspection.verify(Inspection.live(on("store")));
        try (Store after = Store.open(on("store"), SMALL)) {
            assertEquals(ENTRIES, after.lastEntry().index());
        }
        SnapshotStore snapshots = SnapshotStore.open(on("snapshots"), 2);
        Snapshot adopted = snapshots.installIfFinished(on("incoming"));
        assertNotNull(adopted);
        snapshots.verify(adopted);
    }
}
