package io.cairn.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.store.keys.Put;
import io.cairn.store.model.RewriteBudget;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

/** Rows with ascending keys leave one table per flush, which RocksDB's own compactions never merge. */
@Tag("thorough")
class SmallTablesTest {
    private static final int FLUSHES = 300;

    /** Each family keeps a few tables on level 0, and one on each other level that it uses. */
    private static final int MERGED_TABLES_MAX = 50;

    @TempDir
    private Path directory;

    private static void trickle(Fixture peer) throws RocksDBException {
        for (int i = 0; i < FLUSHES; i++) {
            String number = "%06d".formatted(peer.index);
            peer.apply(Fixture.put(number, "value"), Fixture.append("log", 0, number));
            flush(peer);
        }
    }

    private static void flush(Fixture peer) throws RocksDBException {
        try (PinnedView view = peer.store.pinned()) {
            view.database().flush();
        }
    }

    private static int tableCount(Fixture peer) {
        try (PinnedView view = peer.store.pinned()) {
            return view.database().rocks().getLiveFilesMetaData().size();
        }
    }

    @Test
    void shouldMergeTheTablesThatATrickleOfWritesLeaves() throws IOException, RocksDBException {
        try (Fixture peer = new Fixture(directory)) {
            Tables tables = peer.store.tables();
            for (int round = 1; round <= 2; round++) {
                trickle(peer);
                assertTrue(tables.hasSmallTables());
                assertFalse(tables.mergeSmallTables(bytes -> 0));
                assertTrue(tables.hasSmallTables());

                assertTrue(tables.mergeSmallTables(RewriteBudget.UNLIMITED));

                assertFalse(tables.hasSmallTables());
                int count = tableCount(peer);
                assertTrue(count <= MERGED_TABLES_MAX, count + " tables");
                assertEquals(round * FLUSHES, peer.all().size());
                assertEquals(round * FLUSHES, peer.read("log", 1).size());
            }
        }
    }

    @Test
    @Tag("slow")
    void shouldMergeAFamilyThatIsLargerThanTheFreeSpace() throws IOException, RocksDBException {
        int flushes = 2 * FLUSHES;
        byte[] value = new byte[256 << 10];
        long freeBytes = (long) flushes * value.length / 4;
        Random random = new Random(1);
        try (Fixture peer = new Fixture(directory)) {
            for (int i = 0; i < flushes; i++) {
                random.nextBytes(value);
                peer.apply(Put.of(Bytes.utf8("%06d".formatted(i)), Bytes.copyOf(value)));
                flush(peer);
            }
            long hash = peer.hash(0);
            assertTrue(peer.store.tables().hasSmallTables());

            assertTrue(peer.store.tables().mergeSmallTables(bytes -> freeBytes));

            int count = tableCount(peer);
            assertTrue(count <= MERGED_TABLES_MAX, count + " tables");
            assertEquals(hash, peer.hash(0));
        }
    }
}
