package io.cairn.store.engine;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.row.Family;
import io.cairn.store.row.RowOverlay;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.Snapshot;

/** A RocksDB snapshot that many views share; keeps its database open until the last view is closed. */
public final class ReadSnapshot {
    /** The size at which RocksDB stops a lookup of several rows. */
    private static final long PREFETCH_BYTES_MAX = 1 << 20;

    private final Database database;
    private final Snapshot snapshot;
    private final long sequence;
    private final ReadOptions options;
    private final ScanHintsCache hints;
    private final ScanHintsCache.Chain chain;
    private final DeletedRuns deletedRuns;
    private final RecentRows recent;
    private final ReferenceCount references = new ReferenceCount();

    /** Takes a snapshot of an open database, and retains a reference to that database. */
    public ReadSnapshot(Database database) {
        this(database, new ScanHintsCache(), null, new DeletedRuns(), RecentRows.NONE);
    }

    private ReadSnapshot(
            Database database,
            ScanHintsCache hints,
            ScanHintsCache.@Nullable Chain chain,
            DeletedRuns deletedRuns,
            RecentRows recent) {
        if (!database.retain()) {
            throw new IllegalStateException("the database is closed");
        }
        this.database = database;
        this.snapshot = database.rocks().getSnapshot();
        this.sequence = snapshot.getSequenceNumber();
        this.options = new ReadOptions().setSnapshot(snapshot).setValueSizeSoftLimit(PREFETCH_BYTES_MAX);
        this.hints = hints;
        this.chain = chain == null ? new ScanHintsCache.Chain(hints) : chain;
        this.deletedRuns = deletedRuns;
        this.recent = recent;
    }

    /**
     * Takes a new snapshot after the next write. The new snapshot inherits this snapshot's scan hints. Runs on the
     * apply thread.
     *
     * @param entry the changes that were written; null if only the metadata changed
     * @param changes the rows that were added and deleted, in all families
     */
    public ReadSnapshot next(@Nullable RowOverlay entry, RowChanges changes) {
        RecentRows written = entry == null ? RecentRows.NONE : RecentRows.of(entry);
        ReadSnapshot next = new ReadSnapshot(database, new ScanHintsCache(), chain, deletedRuns, written);
        chain.append(changes, next.hints, next);
        deletedRuns.follow(changes, next);
        return next;
    }

    public ScanHints hints() {
        return hints.get();
    }

    RecentRows recent() {
        return recent;
    }

    /** Adds to the scan hints of this snapshot and of the newest snapshot. */
    public void learn(ScanHints found) {
        hints.learn(found, this);
    }

    /** See {@link RowIterator#RowIterator}. */
    RowIterator iterator(Family family, @Nullable Bytes end, long skipsMax) {
        return new RowIterator(database, family, snapshot, new KeyRange(Bytes.EMPTY, end), skipsMax, true);
    }

    /**
     * Returns an iterator that steps over any number of tombstones. It does not fill the block cache, so it cannot
     * evict the blocks that clients read.
     */
    public RowIterator backgroundIterator(Family family, @Nullable Bytes end) {

        return new RowIterator(
                database, family, snapshot, new KeyRange(Bytes.EMPTY, end), RowIterator.UNLIMITED, false);
    }

    public Database database() {
        return database;
    }

    public Rows rows() {
        return new Rows(database, options, this);
    }

    Snapshot rocks() {
        return snapshot;
    }

    long sequence() {
        return sequence;
    }

    public boolean retain() {
        return references.retain();
    }

    public void release() {
        if (references.release()) {
            hints.close();
            options.close();
            database.rocks().releaseSnapshot(snapshot);
            database.release();
        }
    }
}
