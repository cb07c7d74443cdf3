package io.cairn.store.engine;

import io.cairn.store.model.RewriteBudget;
import io.cairn.store.rocksdb.BlobFile;
import io.cairn.store.rocksdb.RocksVersion;
import io.cairn.store.row.Family;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.LevelMetaData;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileMetaData;

/**
 * Rewrites the files of a database to drop deleted data, in steps that fit a {@link RewriteBudget}. Runs concurrently
 * with reads and writes. Not thread-safe.
 */
public final class Rewrite {
    private final Database database;
    private final RewriteBudget budget;

    public Rewrite(Database database, RewriteBudget budget) {
        this.database = database;
        this.budget = budget;
    }

    /**
     * Rewrites the tables of a family. This also deletes the blob files without live records, which needs no copying.
     *
     * @param liveBytesMax an upper bound on the size of the rows that remain
     * @return false if a part of the tables did not fit the budget
     */
    public boolean tables(Family family, long liveBytesMax) throws RocksDBException {
        long wanted = Math.min(liveBytesMax, tableBytes(family));
        if (budget.grant(wanted) >= wanted) {
            compact(family, null, null);
            return true;
        }
        // A deletion in a memtable may lie outside the key ranges of all tables.
        database.flush();
        boolean complete = true;
        for (SstFileMetaData table :
                levels(family).stream().flatMap(List::stream).toList()) {
            if (levels(family).stream()
                    .flatMap(List::stream)
                    .anyMatch(live -> live.fileName().equals(table.fileName()))) {
                complete &= range(family, table);
            }
        }
        return complete;
    }

    private long tableBytes(Family family) throws RocksDBException {
        return database.sum("rocksdb.live-sst-files-size", Set.of(family));
    }

    /** Returns the tables of each level that has any, beginning with the last level. */
    private List<List<SstFileMetaData>> levels(Family family) {
        List<List<SstFileMetaData>> levels = new ArrayList<>();
        for (LevelMetaData level : database.rocks()
                .getColumnFamilyMetaData(database.handle(family))
                .levels()) {
            if (!level.files().isEmpty()) {
                levels.add(0, level.files());
            }
        }
        return levels;
    }

    /**
     * Compacts the key range of one table, if the budget allows. RocksDB rewrites the tables that overlap this range,
     * and the tables of the next level that overlap those.
     */
    private boolean range(Family family, SstFileMetaData table) throws RocksDBException {
        List<List<SstFileMetaData>> levels = levels(family);
        long wanted = 0;
        for (int i = 0; i < levels.size(); i++) {
            List<SstFileMetaData> inputs = new ArrayList<>(List.of(table));
            if (i + 1 < levels.size()) {
                inputs.addAll(overlapping(levels.get(i + 1), List.of(table)));
            }
            wanted += overlapping(levels.get(i), inputs).stream()
                    .mapToLong(SstFileMetaData::size)
                    .sum();
        }
        if (budget.grant(wanted) < wanted) {
            return false;
        }
        compact(family, table.smallestKey(), table.largestKey());
        return true;
    }

    /** Returns the tables of a level that overlap the smallest key range that contains all the inputs. */
    private static List<SstFileMetaData> overlapping(List<SstFileMetaData> level, List<SstFileMetaData> inputs) {
        return level.stream()
                .filter(table -> inputs.stream().anyMatch(input -> beginsBeforeEnd(input, table))
                        && inputs.stream().anyMatch(input -> beginsBeforeEnd(table, input)))
                .toList();
    }

    private static boolean beginsBeforeEnd(SstFileMetaData begins, SstFileMetaData ends) {
        return Arrays.compareUnsigned(begins.smallestKey(), ends.largestKey()) <= 0;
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
            // A step can miss its files if a concurrent compaction changes the number of files.
            if (remaining.isEmpty() || remaining.get(0).number() == oldest || !copyOldest(remaining)) {
                return remaining.isEmpty();
            }
            oldest = remaining.get(0).number();
        }
    }

    /** Copies as many of the oldest files as the budget allows. Returns false if it allows none. */
    private boolean copyOldest(List<BlobFile> files) throws RocksDBException {
        long tables = tableBytes(Family.RECORDS);
        long left = budget.grant(
                        tables + files.stream().mapToLong(BlobFile::liveBytes).sum())
                - tables;
        int count = 0;
        while (count < files.size() && files.get(count).liveBytes() <= left) {
            left -= files.get(count++).liveBytes();
        }
        if (count > 0) {
            // RocksDB multiplies the share by the number of files, and rounds down.
            copyWhileCompacting(Math.min(1, (count + 0.5) / blobs().size()));
            compact(Family.RECORDS, null, null);
            copyWhileCompacting(0);
        }
        return count > 0;
    }

    private List<BlobFile> blobs() throws RocksDBException {
        return BlobFile.list(database.rocks(), database.handle(Family.RECORDS));
    }

    /** Makes compactions copy the live records of this share of the blob files, beginning with the oldest. */
    private void copyWhileCompacting(double share) throws RocksDBException {
        database.rocks()
                .setOptions(
                        database.handle(Family.RECORDS),
                        MutableColumnFamilyOptions.builder()
                                .setEnableBlobGarbageCollection(share > 0)
                                .setBlobGarbageCollectionAgeCutoff(share)
                                .build());
    }

    private void compact(Family family, byte @Nullable [] first, byte @Nullable [] last) throws RocksDBException {
        try (CompactRangeOptions options = new CompactRangeOptions()
                // An exclusive compaction would block RocksDB's automatic compactions and eventually stall writes.
                .setExclusiveManualCompaction(false)
                .setBottommostLevelCompaction(RocksVersion.loaded().fullCompaction())) {
            database.rocks().compactRange(database.handle(family), first, last, options);
        }
    }
}
