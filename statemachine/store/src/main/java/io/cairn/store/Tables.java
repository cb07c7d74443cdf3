package io.cairn.store;

import io.cairn.common.Bytes;
import io.cairn.store.engine.Database;
import io.cairn.store.engine.Levels;
import io.cairn.store.engine.SmallTables;
import io.cairn.store.keys.HistoryCollector;
import io.cairn.store.model.RewriteBudget;
import io.cairn.store.model.StatePart;
import io.cairn.store.recordfile.RecordFileFormat;
import io.cairn.store.rocksdb.BlobFiles;
import io.cairn.store.rocksdb.RocksFailures;
import io.cairn.store.rocksdb.TableScrub;
import io.cairn.store.row.Family;
import java.io.File;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.rocksdb.LiveFileMetaData;
import org.rocksdb.RocksDBException;

/**
 * The RocksDB tables of a {@link Store}: their size, and the maintenance that runs concurrently with the apply thread.
 * Thread-safe.
 */
public final class Tables {
    private static final Set<Family> ALL = EnumSet.allOf(Family.class);

    private static final Set<Family> USER_DATA =
            EnumSet.of(Family.USER_DATA, Family.RECORDS, Family.EXPIRING, Family.COMMIT_ORDER);

    /** The families whose tables count against the quota. */
    private static final Set<Family> QUOTA_TABLES = EnumSet.of(Family.HISTORY, Family.INDEX, Family.LEASE, Family.META);

    /**
     * The families whose memtables count against the quota. The meta family is excluded, because each entry overwrites
     * the same few rows and a flush drops the old versions.
     */
    private static final Set<Family> QUOTA_MEMTABLES = EnumSet.of(Family.HISTORY, Family.INDEX, Family.LEASE);

    private static final String TABLE_BYTES = "rocksdb.live-sst-files-size";

    private static final String MEMTABLE_BYTES = "rocksdb.cur-size-all-mem-tables";

    /** The size of a store that takes only seconds to read. */
    private static final long SMALL_BYTES_MAX = 1L << 30;

    private final Store store;

    Tables(Store store) {
        this.store = store;
    }

    /**
     * Returns the bytes that count against the quota: the uncompacted keys, on disk and in memtables, and the live data
     * of the logs and the state machine ({@link Store#usage}). The "latest" column family is excluded, because it only
     * speeds up reads and may hold second copies of values. A given quota therefore holds as much data as in etcd. This
     * call is cheap.
     */
    public long bytes() {
        return quotaBytes(TABLE_BYTES);
    }

    /** Returns the estimated size without deleted data. The result is at most {@link #bytes}. */
    public long bytesInUse() {
        return Math.min(bytes(), quotaBytes("rocksdb.estimate-live-data-size"));
    }

    /** Returns the part of {@link #bytes} that idempotency keys take. */
    public long idempotencyBytes() {
        return store.usage().idempotencyBytes();
    }

    private long quotaBytes(String tableProperty) {
        return sum(tableProperty, QUOTA_TABLES)
                + sum(MEMTABLE_BYTES, QUOTA_MEMTABLES)
                + store.usage().bytes();
    }

    /**
     * Returns the size of all tables, blob files, record files and memtables, including duplicate values and obsolete
     * rows.
     */
    public long bytesOnDisk() {
        return sum(TABLE_BYTES, ALL) + sum(MEMTABLE_BYTES, ALL) + blobBytes() + recordFileBytes();
    }

    /**
     * Returns the part of {@link #bytesOnDisk} that holds logs and state machine data, including trimmed and
     * overwritten data. It excludes record files, which a rewrite does not free.
     */
    public long userDataBytesOnDisk() {
        return sum(TABLE_BYTES, USER_DATA) + sum(MEMTABLE_BYTES, USER_DATA) + blobBytes();
    }

    /**
     * Returns whether the records are spread over so many small files that {@link #defragmentUserData} should merge
     * them.
     */
    public boolean isFragmented() {
        return blobFiles().stream().anyMatch(BlobFiles::isFragmented);
    }

    /** Returns whether a family has so many small tables that {@link #mergeSmallTables} should merge them. */
    public boolean hasSmallTables() {
        try (PinnedView view = store.pinned()) {
            for (Family family : view.database().families().existing()) {
                if (new SmallTables(view.database(), family).areTooMany()) {
                    return true;
                }
            }
            return false;
        } catch (RocksDBException e) {
            throw RocksFailures.reading(e);
        }
    }

    /** Measures the free space on the disk of the tables. */
    public long freeBytes() {
        try (PinnedView view = store.pinned()) {
            return new File(view.database().rocks().getName()).getUsableSpace();
        }
    }

    private long recordFileBytes() {
        try (PinnedView view = store.pinned()) {
            return view.database().recordFiles().bytes();
        }
    }

    private long blobBytes() {
        return blobFiles().stream().mapToLong(BlobFiles::bytes).sum();
    }

    private List<BlobFiles> blobFiles() {
        try (PinnedView view = store.pinned()) {
            return List.of(
                    view.database().blobFiles(Family.RECORDS), view.database().blobFiles(Family.EXPIRING));
        }
    }

    private long sum(String property, Set<Family> families) {
        try (PinnedView view = store.pinned()) {
            return view.database().sum(property, families);
        } catch (RocksDBException e) {
            throw RocksFailures.reading(e);
        }
    }

    /**
     * Deletes history rows that the last applied key compaction made unreachable, resuming where the last call stopped,
     * even after a crash. Only one call may run at a time, but it may run concurrently with any other method.
     *
     * @param maxRows approximate limit on rows examined, excluding a key's older rows that are deleted with it
     * @return the number of rows examined, or 0 if there was nothing to do
     */
    public int collectGarbage(int maxRows) {
        return collectGarbage(maxRows, () -> Long.MAX_VALUE);
    }

    /**
     * Like {@link #collectGarbage(int)}, but does nothing until the events up to the compacted revision have been read
     * for delivery to watches.
     *
     * @param delivered the revision up to which events have been read
     * @return the number of rows examined, or -1 if events of compacted revisions are still unread
     */
    public int collectGarbage(int maxRows, LongSupplier delivered) {
        try (PinnedView view = store.pinned();
                HistoryCollector collector = new HistoryCollector(view.keys())) {
            return delivered.getAsLong() < view.compactedRevision() ? -1 : collector.collect(maxRows);
        }
    }

    /**
     * Verifies the checksum of every block, and throws a {@link io.cairn.store.model.FaultException} if a block is
     * corrupt. Bypasses the block cache. Tables are also read with direct I/O if the file system supports it. Does not
     * keep obsolete rows or tables from being deleted.
     *
     * @param throttle a callback that receives the number of bytes that were read. It may block, or throw to abort.
     * @throws java.io.UncheckedIOException if a file cannot be opened because the process is out of file descriptors
     */
    public void verify(LongConsumer throttle) {
        check(database -> {
            TableScrub.run(database.rocks(), database.families().withRecords(), throttle);
            database.recordFiles().verify(throttle);
        });
    }

    /**
     * Like {@link #verify(LongConsumer)}, for the bytes that hashing the rows has not verified. Call it right after each part
     * was hashed, so that the part's tables are read from the operating system's cache. A store of a single part is cheap to
     * read twice, so its tables bypass that cache.
     */
    public void verifyRest(StatePart part, LongConsumer throttle) {
        check(database -> {
            TableScrub.verifyTables(
                    database.rocks(), table -> part.includes(start(table)), part.isWholeStore(), throttle);
            if (part.isLast()) {
                TableScrub.verifyBlobFiles(
                        database.rocks(), database.families().withRecords(), file -> file.garbageBytes() > 0, throttle);
                database.recordFiles().verify(throttle);
            }
        });
    }

    private static Bytes start(LiveFileMetaData table) {
        int family = Stream.of(Family.values())
                .filter(known -> Arrays.equals(known.label(), table.columnFamilyName()))
                .findAny()
                .orElseThrow()
                .ordinal();
        return StatePart.position(family, table.smallestKey());
    }

    /** Like {@link #verify(LongConsumer)}, for the file of this name if the store has one, or for all files of a small store. */
    void verifyFile(String name) {
        if (bytesOnDisk() <= SMALL_BYTES_MAX) {
            verify(bytes -> {});
            return;
        }
        check(database -> {
            TableScrub.verifyNamed(database.rocks(), database.families().withRecords(), name);
            if (RecordFileFormat.isRecordFile(name)) {
                database.recordFiles().verify(bytes -> {});
            }
        });
    }

    private interface Check {
        void run(Database database) throws RocksDBException;
    }

    private void check(Check check) {
        Database database = retained();
        try {
            check.run(database);
        } catch (RocksDBException e) {
            throw RocksFailures.verifying(e);
        } finally {
            database.release();
        }
    }

    /** Returns the database for long work, during which a view would keep deleted rows on disk. The caller releases it. */
    private Database retained() {
        try (PinnedView view = store.pinned()) {
            view.database().retain();
            return view.database();
        }
    }

    /**
     * Reclaims the space of deleted data by rewriting all files, in steps that fit the budget. Only one call may run at
     * a time, but it may run concurrently with any other method.
     *
     * @return false if some files were not rewritten, because a step did not fit the budget
     */
    public boolean defragment(RewriteBudget budget) {
        return rewrite(database -> new Defragment(database, store, budget).all());
    }

    /**
     * Reclaims space like {@link #defragment}, but only for the logs and the state machine. A small share of trimmed
     * records may remain.
     */
    public boolean defragmentUserData(RewriteBudget budget) {
        return rewrite(database -> new Defragment(database, store, budget).userData());
    }

    /** Like {@link #defragment}, but only merges the small tables of the families that have too many. */
    public boolean mergeSmallTables(RewriteBudget budget) {
        return rewrite(database -> new Defragment(database, store, budget).smallTables());
    }

    /** Returns the size of the blob files of the records that expire, including those that have expired. */
    public long expiringBlobBytes() {
        try (PinnedView view = store.pinned()) {
            return view.database().blobFiles(Family.EXPIRING).bytes();
        }
    }

    /** Returns the size of the tables that {@link #dropExpired} rewrites. */
    public long expiringTableBytes() {
        return sum(TABLE_BYTES, Set.of(Family.EXPIRING));
    }

    /** Like {@link #defragment}, but only deletes the blob files whose records have all expired, which copies none. */
    public boolean dropExpired(RewriteBudget budget) {
        return rewrite(database -> new Defragment(database, store, budget).tables(Family.EXPIRING));
    }

    /** Returns an estimate of the most bytes that one of RocksDB's own compactions could write now. */
    public long compactionBytesMax() {
        try (PinnedView view = store.pinned()) {
            return view.database().families().existing().stream()
                    .mapToLong(family -> Levels.of(view.database(), family).compactionBytesMax())
                    .max()
                    .orElse(0);
        }
    }

    /**
     * Pauses or resumes RocksDB's own compactions. Writes do not stall while they are paused. The setting is lost when a
     * snapshot is installed.
     *
     * @return false if RocksDB could not store the setting, for example because the disk is full
     */
    public boolean pauseCompactions(boolean paused) {
        try (PinnedView view = store.pinned()) {
            view.database().families().pauseCompactions(paused);
            return true;
        } catch (RocksDBException e) {
            return false;
        }
    }

    private interface Steps {
        boolean run(Database database) throws RocksDBException;
    }

    private boolean rewrite(Steps steps) {
        Database database = retained();
        try {
            return steps.run(database);
        } catch (RocksDBException e) {
            throw RocksFailures.writing(e);
        } finally {
            database.release();
        }
    }
}
