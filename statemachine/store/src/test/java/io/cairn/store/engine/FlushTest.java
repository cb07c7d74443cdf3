package io.cairn.store.engine;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.store.model.EntryId;
import io.cairn.store.rocksdb.StoreOptions;
import io.cairn.store.row.Family;
import io.cairn.store.state.MetaRows;
import io.cairn.store.state.StoreMetadata;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.FlushOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;
import org.rocksdb.WriteOptions;

class FlushTest {
    private static final int WITHIN_SECONDS = 60;

    @TempDir
    private Path directory;

    /**
     * By default a flush waits until it would not stall writers. Under load that never happens, and the Raft log keeps
     * growing. Here every flush stalls writers, because only one memtable is allowed, and waiting cannot help, because
     * compaction is due but disabled.
     */
    @Test
    void shouldNotWaitForQuiet() throws IOException, RocksDBException {
        Database database = Database.open(directory, StoreOptions.DEFAULTS, true);
        write(database);
        database.flush();
        for (ColumnFamilyHandle family : handles(database)) {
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

    /** A checkpoint requests a flush while the previous flush is still running. */
    @Test
    void shouldAcceptWritesWhileTwoMemtablesWaitToBeFlushed() throws IOException, RocksDBException {
        Database database = Database.open(directory, StoreOptions.DEFAULTS, true);
        database.rocks().pauseBackgroundWork();
        try (FlushOptions flush = new FlushOptions().setAllowWriteStall(true).setWaitForFlush(false);
                WriteOptions impatient = new WriteOptions().setNoSlowdown(true)) {
            for (int flushes = 0; flushes < 2; flushes++) {
                write(database);
                database.rocks().flush(flush, handles(database));
            }
            assertDoesNotThrow(() -> database.rocks().put(impatient, new byte[] {1}, new byte[] {3}));
        } finally {
            database.rocks().continueBackgroundWork();
            database.release();
        }
    }

    /**
     * If one column family has data only in the earlier flush, RocksDB mixes up the families' memtable numbers and
     * waits for the wrong memtable. The later memtable is large, so that it is still being written when the earlier
     * flush completes.
     */
    @Test
    void shouldWaitForItsOwnMemtablesWhileAnEarlierFlushIsRunning() throws Exception {
        Database database = Database.open(directory, StoreOptions.DEFAULTS, true);
        try (FlushOptions background =
                new FlushOptions().setAllowWriteStall(true).setWaitForFlush(false)) {
            database.rocks().pauseBackgroundWork();
            applyEntry(database, 1, 1);
            database.rocks().put(database.handle(Family.LATEST), new byte[] {1}, new byte[] {2});
            database.rocks().flush(background, handles(database));
            applyEntry(database, 2, 4 << 20);

            Future<Long> unwritten = flushInBackground(database);
            awaitTwoImmutableMemtables(database);
            database.rocks().continueBackgroundWork();

            assertEquals(0, unwritten.get(WITHIN_SECONDS, TimeUnit.SECONDS));
        } finally {
            database.release();
        }
    }

    /** Writes come faster than they are flushed, so that there is always an immutable memtable. */
    @Test
    void shouldCompleteUnderContinuousWrites() throws Exception {
        Database database = Database.open(directory, StoreOptions.DEFAULTS, true);
        AtomicBoolean writing = new AtomicBoolean(true);
        CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> {
            for (long index = 1; writing.get(); index++) {
                applyEntry(database, index, 0);
                assertDoesNotThrow(() -> switchMemtables(database));
            }
        });
        try {
            awaitTwoImmutableMemtables(database);
            assertDoesNotThrow(database::flush);
        } finally {
            writing.set(false);
            writer.join();
            database.release();
        }
    }

    private static void switchMemtables(Database database) throws RocksDBException {
        try (FlushOptions background =
                new FlushOptions().setAllowWriteStall(true).setWaitForFlush(false)) {
            database.rocks().flush(background, handles(database));
        } catch (RocksDBException e) {
            assertEquals(Status.Code.TryAgain, e.getStatus().getCode(), "only a write stall may refuse it");
        }
    }

    /** Completes with the number of memtables that were unwritten when the flush returned. */
    private static Future<Long> flushInBackground(Database database) {
        FutureTask<Long> flush = new FutureTask<>(() -> {
            database.flush();
            return immutableMemtables(database);
        });
        new Thread(flush).start();
        return flush;
    }

    private static void awaitTwoImmutableMemtables(Database database) {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(WITHIN_SECONDS);
        while (immutableMemtables(database) < 2) {
            assertTrue(System.nanoTime() - deadline < 0, "no two flushes are waiting");
            Thread.yield();
        }
    }

    private static long immutableMemtables(Database database) {
        return assertDoesNotThrow(() -> database.sum("rocksdb.num-immutable-mem-table", Set.of(Family.META)));
    }

    private static void applyEntry(Database database, long index, int bytes) {
        byte[] value = new byte[bytes];
        new Random(index).nextBytes(value);
        try (RowBatch batch = new RowBatch(database)) {
            batch.put(Family.META, new byte[] {1}, value);
            MetaRows.write(batch, StoreMetadata.EMPTY, StoreMetadata.EMPTY.at(new EntryId(1, index)));
            batch.write();
        }
    }

    private static void write(Database database) throws RocksDBException {
        for (ColumnFamilyHandle family : handles(database)) {
            database.rocks().put(family, new byte[] {1}, new byte[] {2});
        }
    }

    private static List<ColumnFamilyHandle> handles(Database database) {
        return database.families().existing().stream().map(database::handle).toList();
    }
}
