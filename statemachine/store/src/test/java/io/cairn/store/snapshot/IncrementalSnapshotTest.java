package io.cairn.store.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.common.DurableFiles;
import io.cairn.common.snapshot.SnapshotInfo;
import io.cairn.store.Fixture;
import io.cairn.store.logs.Append;
import io.cairn.store.logs.DeleteLog;
import io.cairn.store.model.EntryId;
import io.cairn.store.model.Records;
import io.cairn.store.model.RewriteBudget;
import io.cairn.store.offline.Inspection;
import io.cairn.store.rocksdb.Checkpoint;
import io.cairn.store.row.Family;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyDescriptor;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompressionType;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

/** Snapshots of a real store, which take over the directories of retired ones. */
@Tag("thorough")
class IncrementalSnapshotTest {
    private final Random random = new Random(1);

    @TempDir
    Path directory;

    private Fixture peer;
    private SnapshotStore snapshots;
    private int touched;

    @BeforeEach
    void open() throws IOException {
        peer = new Fixture(directory.resolve("store"));
        snapshots = SnapshotStore.open(directory.resolve("snapshots"), 2);
    }

    @AfterEach
    void close() {
        peer.close();
    }

    private void append(Fixture to, String log) {
        byte[] record = new byte[2000];
        random.nextBytes(record);
        to.apply(new Append(log, Records.of(List.of(Bytes.unsafeWrap(record))), 0));
    }

    private Snapshot take() throws IOException {
        EntryId last = peer.store.lastEntry();
        Snapshot taken = snapshots.take(
                new SnapshotInfo(last.term(), last.index(), 1, 1, 1),
                checkpoint -> {
                    peer.store.updateCheckpoint(checkpoint, last);
                    touched = checkpoint.touched().size();
                },
                () -> false);
        snapshots.retire();
        return taken;
    }

    private Snapshot rounds(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            append(peer, "log");
            take();
        }
        return snapshots.newest();
    }

    private void assertIntact(Snapshot snapshot) throws IOException {
        snapshots.verify(snapshot);
        Inspection.verify(snapshot.files());
        assertEquals(
                snapshot.lastIncluded(), Inspection.of(snapshot.files()).state().lastEntry());
    }

    @Test
    void shouldStayIntactThroughTrimsRewritesAndRestarts() throws IOException {
        for (int round = 0; round < 30; round++) {
            append(peer, "log" + random.nextInt(3));
            switch (random.nextInt(8)) {
                case 0 -> peer.apply(new DeleteLog("log" + random.nextInt(3), true));
                case 1 -> peer.store.tables().defragment(RewriteBudget.UNLIMITED);
                case 2 -> snapshots = SnapshotStore.open(directory.resolve("snapshots"), 2);
                default -> {}
            }
            take();
            for (Snapshot snapshot : snapshots.list()) {
                assertIntact(snapshot);
            }
        }
    }

    @Test
    void shouldHoldNoFileInTheSpareDirectoryThatTheNewestSnapshotLacks() throws IOException {
        rounds(4);
        peer.apply(new DeleteLog("log", true));
        peer.store.tables().defragment(RewriteBudget.UNLIMITED);
        rounds(1);
        Snapshot newest = rounds(1);

        List<Path> spares = DurableFiles.list(directory.resolve("snapshots")).stream()
                .filter(path -> path.toString().endsWith(".tmp"))
                .toList();
        assertEquals(1, spares.size());
        assertTrue(DurableFiles.names(newest.files())
                .containsAll(DurableFiles.names(spares.get(0).resolve("files"))));
    }

    /** Both stores give their files the same names and sizes. */
    @Test
    void shouldNotKeepTheLinksOfAnotherDatabase() throws IOException {
        rounds(5);
        long entries = peer.index;
        peer.close();
        peer = new Fixture(directory.resolve("other"));
        while (peer.index <= entries) {
            append(peer, "log");
            peer.store.writeCheckpoint(directory.resolve("flushed" + peer.index));
        }

        Snapshot snapshot = take();

        assertIntact(snapshot);
        for (Path file : DurableFiles.list(snapshot.files())) {
            assertTrue(!file.toString().endsWith(".blob") || peer.store.hasFile(file), file.toString());
        }
    }

    @Test
    void shouldRecoverFromTheDeletionOfAllSnapshots() throws IOException {
        rounds(4);
        DurableFiles.delete(directory.resolve("snapshots"));

        assertIntact(take());
        assertIntact(rounds(3));
    }

    @Test
    void shouldReplaceALinkThatWasDeleted() throws IOException {
        Snapshot damaged = rounds(4);
        Files.delete(damaged.files().resolve(damaged.manifest().files().get(0).name()));

        assertIntact(rounds(3));
    }

    @Test
    void shouldRejectASnapshotOfEntriesThatTheStoreLacks() throws IOException {
        rounds(1);
        Checkpoint checkpoint = new Checkpoint(directory.resolve("ahead"));

        assertThrows(IOException.class, () -> peer.store.updateCheckpoint(checkpoint, peer.next()));
    }

    @Test
    void shouldTouchFewOfManyUnchangedFiles() throws Exception {
        peer.close();
        ManyBlobFiles.write(Inspection.live(directory.resolve("store")), 1100);
        peer = new Fixture(directory.resolve("store"));

        Snapshot snapshot = rounds(4);

        assertTrue(snapshot.manifest().files().size() > 1100);
        assertTrue(touched < 550, touched + " files");
        assertIntact(snapshot);
    }

    /** Gives a closed store one blob file for each of a number of rows. */
    private static final class ManyBlobFiles {
        static void write(Path live, int count) throws RocksDBException {
            List<ColumnFamilyHandle> handles = new ArrayList<>();
            try (Options listing = new Options();
                    DBOptions options = new DBOptions();
                    ColumnFamilyOptions tiny = new ColumnFamilyOptions()
                            .setEnableBlobFiles(true)
                            .setBlobFileSize(1)
                            .setBlobCompressionType(CompressionType.LZ4_COMPRESSION);
                    WriteOptions unlogged = new WriteOptions().setDisableWAL(true);
                    FlushOptions flush = new FlushOptions();
                    RocksDB rocks = RocksDB.open(
                            options,
                            live.toString(),
                            RocksDB.listColumnFamilies(listing, live.toString()).stream()
                                    .map(label -> new ColumnFamilyDescriptor(label, tiny))
                                    .toList(),
                            handles)) {
                ColumnFamilyHandle records = handles.get(Family.RECORDS.ordinal());
                for (int i = 0; i < count; i++) {
                    rocks.put(records, unlogged, Samples.bytes("a" + i), new byte[10]);
                }
                rocks.flush(flush, records);
            }
        }
    }
}
