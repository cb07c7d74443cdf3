package io.cairn.store.rocksdb;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.store.engine.Database;
import io.cairn.store.keys.RowKeys;
import io.cairn.store.row.Family;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.Env;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.OptionsUtil;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

class RocksTuningTest {
    @TempDir
    Path directory;

    @Test
    void shouldKeepFewIndexesAlongsideASmallCache() throws Exception {
        long usual = bytesBesideTheCache("usual", StoreOptions.DEFAULTS);
        long small = bytesBesideTheCache("small", new StoreOptions(4 << 20, StoreOptions.DEFAULT_MEMTABLE_BYTES));

        assertTrue(small * 10 < usual, small + " and " + usual + " bytes");
    }

    @Test
    void shouldMoveTablesOfTheHistoryToTheLastLevelWithoutRewritingThem() throws Exception {
        Database database = Database.open(directory, StoreOptions.DEFAULTS, true);
        ColumnFamilyHandle history = database.handle(Family.HISTORY);
        try {
            for (int revision = 1; revision <= 8; revision++) {
                database.rocks().put(history, RowKeys.history(revision, 0, false), new byte[100]);
                database.flush();
                awaitCompactions(database);
                // Release a snapshot, as the store does after each entry. This makes RocksDB look for tables to
                // rewrite.
                database.rocks().releaseSnapshot(database.rocks().getSnapshot());
                awaitCompactions(database);
            }
            List<LiveFileMetaData> tables = database.rocks().getLiveFilesMetaData();
            assertTrue(tables.stream().anyMatch(table -> table.level() > 0));
            assertTrue(tables.stream().allMatch(table -> table.largestSeqno() > 0), "a rewrite clears the numbers");
        } finally {
            database.release();
        }
    }

    private static void awaitCompactions(Database database) throws RocksDBException {
        database.rocks().pauseBackgroundWork();
        database.rocks().continueBackgroundWork();
    }

    private long bytesBesideTheCache(String name, StoreOptions options) throws Exception {
        Database database = Database.open(directory.resolve(name), options, true);
        try (WriteOptions unlogged = new WriteOptions().setDisableWAL(true)) {
            for (int i = 0; i < 50_000; i++) {
                byte[] key = ("key-" + i).getBytes(StandardCharsets.UTF_8);
                database.rocks().put(database.handle(Family.LATEST), unlogged, key, new byte[200]);
            }
            database.flush();
            return database.sum("rocksdb.estimate-table-readers-mem", Set.of(Family.LATEST));
        } finally {
            database.release();
        }
    }

    @Test
    void shouldKeepTheManifestWithinTwiceItsCompactedSize() throws Exception {
        Database.open(directory, StoreOptions.DEFAULTS, true).release();
        Path file = directory.resolve(OptionsUtil.getLatestOptionsFileName(directory.toString(), Env.getDefault()));
        assertTrue(Files.readString(file).contains("max_manifest_space_amp_pct=100\n"));
    }
}
