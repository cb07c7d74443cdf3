package io.cairn.store;

import io.cairn.store.engine.Database;
import io.cairn.store.engine.Rewrite;
import io.cairn.store.engine.SmallTables;
import io.cairn.store.model.RewriteBudget;
import io.cairn.store.rocksdb.BlobFiles;
import io.cairn.store.row.Family;
import java.util.Set;
import java.util.function.Predicate;
import org.rocksdb.RocksDBException;

/**
 * Chooses the families that a defragmentation rewrites, and their order. The records come first, because dropping their
 * blob files frees space for the other steps. Each method returns false if a step did not fit the budget.
 */
record Defragment(Database database, Store store, RewriteBudget budget) {
    boolean all() throws RocksDBException {
        boolean complete = tables(Family.EXPIRING);
        complete &= tables(Family.RECORDS);
        for (Family family : Family.values()) {
            complete &= family.holdsRecords() || tables(family);
        }
        complete &= blobFiles(Family.EXPIRING, blobs -> true);
        return blobFiles(Family.RECORDS, blobs -> true) && complete;
    }

    /** Leaves the permanent records alone if the expiring ones have freed more than half of their size. */
    boolean userData() throws RocksDBException {
        long before = bytes(Family.EXPIRING);
        boolean complete = tables(Family.EXPIRING);
        if (before - bytes(Family.EXPIRING) <= (bytes(Family.RECORDS) + bytes(Family.COMMIT_ORDER)) / 2) {
            complete &= tables(Family.RECORDS);
            complete &= tables(Family.COMMIT_ORDER);
        }
        complete &= tables(Family.USER_DATA);
        complete &= blobFiles(Family.EXPIRING, BlobFiles::isWorthRewriting);
        return blobFiles(Family.RECORDS, BlobFiles::isWorthRewriting) && complete;
    }

    boolean smallTables() throws RocksDBException {
        boolean complete = true;
        for (Family family : database.families().existing()) {
            SmallTables tables = new SmallTables(database, family);
            complete &= !tables.areTooMany() || tables.merge(budget);
        }
        return complete;
    }

    private long bytes(Family family) throws RocksDBException {
        return database.sum("rocksdb.live-sst-files-size", Set.of(family))
                + database.blobFiles(family).bytes();
    }

    boolean tables(Family family) throws RocksDBException {
        boolean counted = family.holdsRecords() || family == Family.USER_DATA || family == Family.COMMIT_ORDER;
        return !database.families().has(family)
                || new Rewrite(database, family, budget)
                        .tables(counted ? store.usage().bytes() : Long.MAX_VALUE);
    }

    private boolean blobFiles(Family family, Predicate<BlobFiles> wanted) throws RocksDBException {
        BlobFiles blobs = database.blobFiles(family);
        return blobs.count() == 0
                || !wanted.test(blobs)
                || new Rewrite(database, family, budget).blobFiles(blobs.isFragmented());
    }
}
