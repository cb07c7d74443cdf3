package io.cairn.store.engine;

import io.cairn.store.model.RewriteBudget;
import io.cairn.store.rocksdb.BlobFile;
import io.cairn.store.rocksdb.RocksVersion;
import io.cairn.store.row.Family;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;

/**
 * Rewrites the files of a family to drop deleted data, in steps that fit a {@link RewriteBudget}. Runs concurrently
 * with reads and writes. Not thread-safe.
 */
public final class Rewrite {
    /** The most blob bytes that one step copies. Flushes pile up meanwhile, and would stall writes during a longer step. */
    private static final long COPY_BYTES_MAX = 8L << 30;

    private final Database database;
    private final Family family;
    private final RewriteBudget budget;

    public Rewrite(Database database, Family family, RewriteBudget budget) {
        this.database = database;
        this.family = family;
        this.budget = budget;
    }

    /**
     * Rewrites the tables. This also deletes the blob files without live records, which needs no copying.
     *
     * @param liveBytesMax an upper bound on the size of the rows that remain
     * @return false if a part of the tables did not fit the budget
     */
    public boolean tables(long liveBytesMax) throws RocksDBException {
        long wanted = Math.min(liveBytesMax, tableBytes());
        if (budget.grant(wanted) >= wanted) {
            compact(null, null);
            return true;
        }
        // A deletion in a memtable may lie outside the key ranges of all tables.
        database.flush();
        List<SstFileMetaData> remaining =
                new ArrayList<>(Levels.of(database, family).tables());
        Collections.reverse(remaining);
        // A step that does not fit may fit once the others have freed space.
        for (int before = -1; remaining.size() != before; ) {
            before = remaining.size();
            for (Iterator<SstFileMetaData> tables = remaining.iterator(); tables.hasNext(); ) {
                if (range(List.of(tables.next()))) {
                    tables.remove();
                }
            }
        }
        return remaining.isEmpty();
    }

    private long tableBytes() throws RocksDBException {
        return database.sum("rocksdb.live-sst-files-size", Set.of(family));
    }

    /**
     * Compacts the key range of neighboring tables, unless earlier steps have replaced them all. Returns false if it
     * does not fit.
     */
    boolean range(List<SstFileMetaData> run) throws RocksDBException {
        Levels levels = Levels.of(database, family);
        Set<String> names = run.stream().map(SstFileMetaData::fileName).collect(Collectors.toSet());
        if (levels.tables().stream().noneMatch(live -> names.contains(live.fileName()))) {
            return true;
        }
        long wanted = levels.rangeBytes(run);
        if (budget.grant(wanted) < wanted) {
            return false;
        }
        compact(run.getFirst().smallestKey(), run.getLast().largestKey());
        return true;
    }

    /**
     * Copies the live records of the blob files to new files, up to the newest file that contains garbage. RocksDB can
     * only begin with the oldest file. Call after {@link #tables}. Otherwise each record would be copied again whenever
     * the compaction moves its reference down one level.
     *
     * @param merges whether to copy all files, in order to merge small ones
     * @return false if a file did not fit the budget
     */
    public boolean blobFiles(boolean merges) throws RocksDBException {
        long last = blobs().stream()
                .filter(file -> merges || file.garbageBytes() > 0)
                .mapToLong(BlobFile::number)
                .max()
                .orElse(0);
        long oldest = 0;
        while (true) {
            List<BlobFile> remaining =
                    blobs().stream().filter(file -> file.number() <= last).toList();
            if (!remaining.isEmpty() && remaining.get(0).number() == oldest) {
                return copyAll() && blobs().stream().allMatch(file -> file.number() > last);
            }
            if (remaining.isEmpty() || !copyOldest(remaining)) {
                return remaining.isEmpty();
            }
            oldest = remaining.get(0).number();
        }
    }

    /** Copies as many of the oldest files as the budget allows. Returns false if it allows none. */
    private boolean copyOldest(List<BlobFile> files) throws RocksDBException {
        long tables = tableBytes();
        // Each step also rewrites all tables, so it may copy as much as they hold.
        long wanted = Math.min(files.stream().mapToLong(BlobFile::liveBytes).sum(), Math.max(tables, COPY_BYTES_MAX));
        long left = Math.min(wanted, budget.grant(tables + wanted) - tables);
        int count = 0;
        while (count < files.size() && files.get(count).liveBytes() <= left) {
            left -= files.get(count++).liveBytes();
        }
        if (count > 0) {
            // RocksDB multiplies the share by the number of files, and rounds down.
            copy(Math.min(1, (count + 0.5) / blobs().size()));
        }
        return count > 0;
    }

    /**
     * Copies all files if the budget allows it, after a step has missed its files. A concurrent compaction can cause
     * that by changing the number of files. In a locale with a decimal comma every step misses, because RocksDB receives
     * the share as text and reads only its whole part.
     */
    private boolean copyAll() throws RocksDBException {
        long wanted =
                tableBytes() + blobs().stream().mapToLong(BlobFile::liveBytes).sum();
        if (budget.grant(wanted) < wanted) {
            return false;
        }
        copy(1);
        return true;
    }

    private void copy(double share) throws RocksDBException {
        copyWhileCompacting(share);
        try {
            compact(null, null);
        } finally {
            copyWhileCompacting(0);
        }
    }

    private List<BlobFile> blobs() throws RocksDBException {
        return BlobFile.list(database.rocks(), database.handle(family));
    }

    /** Makes compactions copy the live records of this share of the blob files, beginning with the oldest. */
    private void copyWhileCompacting(double share) throws RocksDBException {
        database.rocks()
                .setOptions(
                        database.handle(family),
                        MutableColumnFamilyOptions.builder()
                                .setEnableBlobGarbageCollection(share > 0)
                                .setBlobGarbageCollectionAgeCutoff(share)
                                .build());
    }

    private void compact(byte @Nullable [] first, byte @Nullable [] last) throws RocksDBException {
        try (CompactRangeOptions options = new CompactRangeOptions()
                // An exclusive compaction would block RocksDB's automatic compactions and eventually stall writes.
                .setExclusiveManualCompaction(false)
                .setBottommostLevelCompaction(RocksVersion.loaded().fullCompaction())) {
            database.rocks().compactRange(database.handle(family), first, last, options);
        }
    }
}
