package io.cairn.store.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.DurableFiles;
import io.cairn.store.Fixture;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.RewriteBudget;
import io.cairn.store.offline.Inspection;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

class RocksManifestTest {
    private static final int BLOCK_BYTES = 32 << 10;
    private static final int HEADER_BYTES = 7;

    @TempDir
    private Path directory;

    @Test
    void shouldFindAFlippedBitAnywhere() throws IOException {
        Path files = directory.resolve("checkpoint");
        try (Fixture peer = withKey()) {
            peer.store.writeCheckpoint(files);
        }
        Path manifest = manifest(files);
        for (long at = 0; at < Files.size(manifest); at++) {
            flip(manifest, at);
            assertCorrupt(() -> RocksManifest.verify(files));
            flip(manifest, at);
        }
        RocksManifest.verify(files);
    }

    @Test
    void shouldRejectACheckpointOfAStoreWithACorruptManifest() throws IOException {
        try (Fixture peer = withKey()) {
            Path files = directory.resolve("checkpoint");
            flip(manifest(live()), HEADER_BYTES);

            assertCorrupt(() -> peer.store.writeCheckpoint(files));
            assertCorrupt(() -> Inspection.verify(files));
        }
    }

    /** The only member of a cluster keeps serving with a bad table, and has to purge its Raft log meanwhile. */
    @Test
    void shouldAcceptACheckpointOfAStoreWithCorruptTables() throws IOException {
        try (Fixture peer = withKey()) {
            peer.store.tables().defragment(RewriteBudget.UNLIMITED);
            for (Path file : DurableFiles.list(live())) {
                if (Generations.isTable(file)) {
                    flip(file, Files.size(file) - 1);
                }
            }
            Path files = directory.resolve("checkpoint");

            peer.store.writeCheckpoint(files);

            assertCorrupt(() -> Inspection.of(files));
        }
    }

    /** A flush records its table's first and last key, so the length of a key decides where the record ends. */
    @Test
    void shouldAcceptPaddingAndRecordsThatSpanBlocks() throws IOException, RocksDBException {
        NativeLibrary.load();
        try (Options options = new Options().setCreateIfMissing(true).setDisableAutoCompactions(true);
                RocksDB rocks = RocksDB.open(options, directory.toString())) {
            int keyBytes = 4000;
            long before = flush(rocks, keyBytes);
            long after = flush(rocks, keyBytes);
            long overhead = after - before - 2L * keyBytes;

            long padding = BLOCK_BYTES - flush(rocks, (int) (BLOCK_BYTES - after - overhead - HEADER_BYTES / 2) / 2);
            assertTrue(padding > 0 && padding < HEADER_BYTES, "padding of " + padding);
            assertEquals(3, flush(rocks, BLOCK_BYTES) / BLOCK_BYTES);
        }
        RocksManifest.verify(directory);
    }

    /** Returns the size of the MANIFEST afterwards. */
    private long flush(RocksDB rocks, int keyBytes) throws IOException, RocksDBException {
        try (FlushOptions options = new FlushOptions()) {
            rocks.put(new byte[keyBytes], new byte[0]);
            rocks.flush(options);
        }
        return Files.size(manifest(directory));
    }

    private Fixture withKey() throws IOException {
        Fixture peer = new Fixture(directory.resolve("store"));
        peer.apply(Fixture.put("key", "value"));
        return peer;
    }

    private Path live() throws IOException {
        return Inspection.live(directory.resolve("store"));
    }

    private static Path manifest(Path files) throws IOException {
        return files.resolve(Files.readString(files.resolve("CURRENT")).strip());
    }

    /** Corrupts the file in place, since a compaction may append to the file concurrently. */
    private static void flip(Path path, long at) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "rw")) {
            file.seek(at);
            int old = file.read();
            file.seek(at);
            file.write(old ^ 0x40);
        }
    }

    private static void assertCorrupt(Executable verification) {
        FaultException found = assertThrows(FaultException.class, verification);
        assertTrue(found.isCorruption(), found.getMessage());
    }
}
