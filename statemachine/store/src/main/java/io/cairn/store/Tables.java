package io.cairn.store;

import io.cairn.store.engine.Database;
import io.cairn.store.engine.Levels;
import io.cairn.store.engine.Rewrite;
import io.cairn.store.keys.HistoryCollector;
import io.cairn.store.model.RewriteBudget;
import io.cairn.store.rocksdb.BlobFiles;
import io.cairn.store.rocksdb.RocksFailures;
import io.cairn.store.rocksdb.TableScrub;
import io.cairn.store.row.Family;
import java.io.File;
import java.util.EnumSet;
import java.util.Set;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.rocksdb.RocksDBException;

/**
 * The RocksDB tables of a {@link Store}: their size, and the maintenance that runs concurrently with the apply thread.
 * Thread-safe.
 */
public final class Tables {
    private static final Set<Family> ALL = EnumSet.allOf(Family.class);

    private static final Set<Family> USER_DATA = EnumSet.of(Family.USER_DATA, Family.RECORDS);

    /** The families whose tables count against the quota. */
    private static final Set<Family> QUOTA_TABLES = EnumSet.of(Family.HISTORY, Family.INDEX, Family.LEASE, Family.META);

    /**
     * The families whose memtables count against the quota. The meta family is excluded, because each entry overwrites
     * the same few rows and a flush drops the old versions.
     */
    private static final Set<Family> QUOTA_MEMTABLES = EnumSet.of(Family.HISTORY, Family.INDEX, Family.LEASE);

    private static final String TABLE_BYTES = "rocksdb.live-sst-files-size";

    private static final String MEMTABLE_BYTES = "rocksdb.cur-size-all-mem-tables";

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
        return sum(TABLE_BYTES, ALL) + sum(MEMTABLE_BYTES, ALL) + blobFiles().bytes() + recordFileBytes();
    }

    /**
     * Returns the part of {@link #bytesOnDisk} that holds logs and state machine data, including trimmed and
     * overwritten data. It excludes record files, which a rewrite does not free.
     */
    public long userDataBytesOnDisk() {
        return sum(TABLE_BYTES, USER_DATA)
                + sum(MEMTABLE_BYTES, USER_DATA)
                + blobFiles().bytes();
    }

    /**
     * Returns whether the records are spread over so many small files that {@link #defragmentUserData} should merge
     * them.
     */
    public boolean isFragmented() {
        return blobFiles().isFragmented();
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

    private BlobFiles blobFiles() {
        try (PinnedView view = store.pinned()) {
            return view.database().blobFiles();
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
        Database verified;
        try (PinnedView view = store.pinned()) {
            verified = view.database();
            verified.retain();
        }
        try {
            TableScrub.run(verified.rocks(), verified.handle(Family.RECORDS), throttle);
            verified.recordFiles().verify(throttle);
        } catch (RocksDBException e) {
            throw RocksFailures.verifying(e);
        } finally {
            verified.release();
        }
    }

    /**
     * Reclaims the space of deleted data by rewriting all files, in steps that fit the budget. Only one call may run at
     * a time, but it may run concurrently with any other method.
     *
     * @return false if some files were not rewritten, because a step did not fit the budget
     */
    public boolean defragment(RewriteBudget budget) {
        return rewrite(ALL, blobs -> true, budget);
    }

    /**
     * Reclaims space like {@link #defragment}, but only for the logs and the state machine. A small share of trimmed
     * records may remain.
     */
    public boolean defragmentUserData(RewriteBudget budget) {
        return rewrite(USER_DATA, BlobFiles::isWorthRewriting, budget);
    }

    /** Returns an estimate of the most bytes that one of RocksDB's own compactions could write now. */
    public long compactionBytesMax() {
        try (PinnedView view = store.pinned()) {
            return ALL.stream()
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
            view.database().pauseCompactions(paused);
            return true;
        } catch (RocksDBException e) {
            return false;
        }
    }

    private boolean rewrite(Set<Family> families, Predicate<BlobFiles> copiesBlobs, RewriteBudget budget) {
        try (PinnedView view = store.pinned()) {
            Rewrite rewrite = new Rewrite(view.database(), budget);
            // The records come first, because dropping their blob files frees space for the other steps.
            boolean complete = rewrite.tables(Family.RECORDS, store.usage().bytes());
            for (Family family : families) {
                if (family != Family.RECORDS) {
                    complete &= rewrite.tables(
                            family, USER_DATA.contains(family) ? store.usage().bytes() : Long.MAX_VALUE);
                }
            }
            BlobFiles blobs = view.database().blobFiles();
            return (!copiesBlobs.test(blobs) || rewrite.blobFiles(blobs.isFragmented())) && complete;
        } catch (RocksDBException e) {
            throw RocksFailures.writing(e);
        }
    }
}
