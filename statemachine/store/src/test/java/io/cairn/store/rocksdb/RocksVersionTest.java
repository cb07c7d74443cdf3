package io.cairn.store.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.DurableFiles;
import io.cairn.store.engine.Database;
import io.cairn.store.engine.Rewrite;
import io.cairn.store.model.RewriteBudget;
import io.cairn.store.model.UnsupportedRocksDbException;
import io.cairn.store.row.Family;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;

/** Simulates other RocksDB versions. The script scripts/dev/test/class-paths.sh runs peers on the real versions. */
class RocksVersionTest {
    private static final RocksVersion OF_KAFKA_3 = new RocksVersion(7, 9);
    private static final RocksVersion OF_FLINK_2 = new RocksVersion(8, 10);
    private static final byte[] ROW = {1};

    @TempDir
    private Path directory;

    @Test
    void shouldKnowTheVersionOfTheBuild() {
        assertEquals(RocksVersion.OWN, RocksVersion.loaded());
    }

    @Test
    void shouldRejectVersionsOutsideTheTestedRange() throws IOException {
        OF_KAFKA_3.requireSupported();
        new RocksVersion(11, 99).requireSupported();
        assertThrows(UnsupportedRocksDbException.class, new RocksVersion(7, 8)::requireSupported);
        assertThrows(UnsupportedRocksDbException.class, new RocksVersion(12, 0)::requireSupported);
    }

    @Test
    void shouldWriteTablesThatOlderVersionsRead() throws Exception {
        Database database = Database.open(directory, StoreOptions.DEFAULTS, true);
        database.rocks().put(ROW, ROW);
        database.flush();
        database.release();

        OF_FLINK_2.requireReadable(directory);
        assertRejects(OF_KAFKA_3, "has table format 6");
    }

    @Test
    void shouldRejectTablesOfEarlierBuildsUntilTheyAreDefragmented() throws Exception {
        NativeLibrary.load();
        try (Options defaults = new Options().setCreateIfMissing(true);
                RocksDB rocks = RocksDB.open(defaults, directory.toString());
                FlushOptions flush = new FlushOptions()) {
            rocks.put(ROW, ROW);
            rocks.flush(flush);
        }
        RocksVersion.OWN.requireReadable(directory);
        assertRejects(OF_FLINK_2, "has table format 7");

        Database database = Database.open(directory, StoreOptions.DEFAULTS, false);
        for (Family family : database.families().existing()) {
            new Rewrite(database, family, RewriteBudget.UNLIMITED).tables(Long.MAX_VALUE);
        }
        database.release();

        assertTrue(DurableFiles.list(directory).stream().anyMatch(Generations::isTable));
        OF_FLINK_2.requireReadable(directory);
    }

    @Test
    void shouldLeaveCorruptTablesToRocksDb() throws IOException {
        Files.writeString(directory.resolve("1.sst"), "short");
        Files.writeString(directory.resolve("2.sst"), "not the footer of a table");

        OF_FLINK_2.requireReadable(directory);
    }

    private void assertRejects(RocksVersion version, String why) {
        String message = assertThrows(UnsupportedRocksDbException.class, () -> version.requireReadable(directory))
                .getMessage();
        assertTrue(message.contains(why), message);
    }
}
