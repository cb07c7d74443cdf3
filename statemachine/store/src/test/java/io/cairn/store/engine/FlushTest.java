package io.cairn.store.engine;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.cairn.store.rocksdb.StoreOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

class FlushTest {
    private static final int WITHIN_SECONDS = 60;

    @TempDir
    private Path directory;

    /**
     * By default a flush waits until it would not stall writers. Under load that never happens, and the log keeps
     * growing. Here every flush stalls writers, because only one memtable is allowed, and waiting cannot help, because
     * compaction is due but disabled.
     */
    @Test
    void shouldNotWaitForQuiet() throws IOException, RocksDBException {
        Database database = Database.open(directory, StoreOptions.DEFAULTS, true);
        write(database);
        database.flush();
        for (ColumnFamilyHandle family : database.handles()) {
            database.rocks()
                    .setOptions(
                            family,
                            MutableColumnFamilyOptions.builder()
                                    .setDisableAutoCompactions(true)
                                    .setLevel0FileNumCompactionTrigger(1)
                                    .setMaxWriteBufferNumber(1)
                                    .build());
        }
        write(database);
        CompletableFuture<Void> flush = CompletableFuture.runAsync(() -> assertDoesNotThrow(() -> database.flush()));
        assertDoesNotThrow(() -> flush.get(WITHIN_SECONDS, TimeUnit.SECONDS));
        // Release only now: closing the database during a pending flush would crash the JVM.
        database.release();
    }

    /** A checkpoint asks for a flush while the previous one is still under way. */
    @Test
    void shouldAcceptWritesWhileTwoMemtablesWaitToBeFlushed() throws IOException, RocksDBException {
        Database database = Database.open(directory, StoreOptions.DEFAULTS, true);
        database.rocks().pauseBackgroundWork();
        try (FlushOptions flush = new FlushOptions().setAllowWriteStall(true).setWaitForFlush(false);
                WriteOptions impatient = new WriteOptions().setNoSlowdown(true)) {
            for (int flushes = 0; flushes < 2; flushes++) {
                write(database);
                database.rocks().flush(flush, database.handles());
            }
            assertDoesNotThrow(() -> database.rocks().put(impatient, new byte[] {1}, new byte[] {3}));
        } finally {
            database.rocks().continueBackgroundWork();
            database.release();
        }
    }

    private static void write(Database database) throws RocksDBException {
        for (ColumnFamilyHandle family : database.handles()) {
            database.rocks().put(family, new byte[] {1}, new byte[] {2});
        }
    }
}
