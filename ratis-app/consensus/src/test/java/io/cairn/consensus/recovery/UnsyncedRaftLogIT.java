package io.cairn.consensus.recovery;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.consensus.ratis.RatisLog;
import io.cairn.consensus.ratis.storage.RaftLogFiles;
import io.cairn.consensus.ratis.storage.WrittenRaftLog;
import io.cairn.store.Store;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.testkit.LossyDisk;
import io.cairn.testkit.LossyDisks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Simulates a process that was killed between writing entries and syncing them. After the restart, Ratis acknowledges
 * every entry that it finds.
 */
@Tag("root")
class UnsyncedRaftLogIT {
    private static final long CLUSTER = 9;
    private static final int PREALLOCATED = 8192;

    @RegisterExtension
    final LossyDisks disks = new LossyDisks();

    @Test
    void shouldMakeTheLogDurableBeforeRatisStarts(@TempDir Path folder) throws Exception {
        LossyDisk disk = disks.on(folder.resolve("disk"));
        RaftLogFiles files;
        try (DataDirectory directory = DataDirectory.open(disk.directory().resolve("n1"), "n1", "t")) {
            directory.acceptInitialMembers(CLUSTER, List.of(new Participant(1, "1", true)));
            files = RatisLog.files(directory.raft(), CLUSTER);
            WrittenRaftLog raftLog = new WrittenRaftLog(directory.raft(), CLUSTER).term(1);
            open(directory);
            disk.sync();
            raftLog.put(1, 1, "a").put(1, 2, "b").open(0);
            open(directory);
            disk.cut();
        }
        disk.powerOn();
        assertEquals(2, files.read(0, null).last().index());
    }

    /** The entry stays in the page cache, where another fsync finds nothing to write. */
    @Test
    void shouldWriteAnEntryAgainWhoseFsyncFailed(@TempDir Path folder) throws Exception {
        LossyDisk disk = disks.on(folder.resolve("disk"));
        RaftLogFiles files;
        try (DataDirectory directory = DataDirectory.open(disk.directory().resolve("n1"), "n1", "t")) {
            directory.acceptInitialMembers(CLUSTER, List.of(new Participant(1, "1", true)));
            files = RatisLog.files(directory.raft(), CLUSTER);
            Path segment = new WrittenRaftLog(directory.raft(), CLUSTER)
                    .term(1)
                    .put(1, 1, "a")
                    .open(0);
            open(directory);
            // Startup has removed any padding, and Ratis adds it again before its first write.
            Files.write(segment, new byte[PREALLOCATED], StandardOpenOption.APPEND);
            disk.sync();
            appendAndFailToSync(disk, segment, WrittenRaftLog.putBytes(1, 2, "b"));
            open(directory);
            disk.cut();
        }
        disk.powerOn();
        assertEquals(2, files.read(0, null).last().index());
    }

    private static void appendAndFailToSync(LossyDisk disk, Path segment, byte[] entry) throws IOException {
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            file.write(ByteBuffer.wrap(entry), file.size() - PREALLOCATED);
            disk.failWrites(true);
            assertThrows(IOException.class, () -> file.force(false));
        } finally {
            disk.failWrites(false);
        }
    }

    private static void open(DataDirectory directory) throws StartRefusedException {
        OpenedState.open(
                        directory,
                        path -> Store.open(path, StoreOptions.DEFAULTS),
                        1,
                        (index, sources, reusable, into) -> {})
                .store()
                .close();
    }
}
