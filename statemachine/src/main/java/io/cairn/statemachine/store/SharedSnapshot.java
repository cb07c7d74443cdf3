package io.cairn.statemachine.store;

import io.cairn.common.Bytes;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.Snapshot;

/** A RocksDB snapshot that many views share; keeps its database open until the last of them is closed. */
final class SharedSnapshot {
    private final Database database;
    private final Snapshot snapshot;
    private final ReadOptions options;
    private final LayoutCache layout;
    private final LayoutCache.Chain layouts;
    private final DeletedRuns deletedRuns;
    private final References references = new References();

    /** Retains its own reference to the database, which must be open. */
    SharedSnapshot(Database database) {
        this(database, new LayoutCache(), null, new DeletedRuns());
    }

    private SharedSnapshot(
            Database database, LayoutCache layout, LayoutCache.@Nullable Chain layouts, DeletedRuns deletedRuns) {
        if (!database.retain()) {
            throw new IllegalStateException("the database is closed");
        }
        this.database = database;
        this.snapshot = database.rocks().getSnapshot();
        this.options = new ReadOptions().setSnapshot(snapshot);
        this.layout = layout;
        this.layouts = layouts == null ? new LayoutCache.Chain(layout) : layouts;
        this.deletedRuns = deletedRuns;
    }

    /**
     * Takes the snapshot after the next write, which inherits this one's layout. Apply thread.
     *
     * @param entry what was written; null if only the metadata
     */
    SharedSnapshot next(@Nullable Overlay entry) {
        RowChanges changes = new RowChanges(entry);
        SharedSnapshot next = new SharedSnapshot(database, new LayoutCache(), layouts, deletedRuns);
        layouts.append(changes, next.layout, next);
        deletedRuns.follow(changes, next);
        return next;
    }

    Layout layout() {
        return layout.get();
    }

    /** Adds to the layout of this snapshot and of the newest. */
    void learn(Layout found) {
        layout.learn(found, this);
    }

    /** See {@link RowIterator#RowIterator}. */
    RowIterator iterator(Family family, @Nullable Bytes end, long skipsMax) {
        return new RowIterator(database, family, snapshot, end == null ? null : end.unsafeArray(), skipsMax, true);
    }

    /** An iterator that steps over any gap, and leaves the block cache to the reads of clients. */
    RowIterator backgroundIterator(Family family, @Nullable Bytes end) {
        byte[] bound = end == null ? null : end.unsafeArray();
        return new RowIterator(database, family, snapshot, bound, RowIterator.UNLIMITED, false);
    }

    Database database() {
        return database;
    }

    Rows rows(StoreMetadata metadata) {
        return new Rows(database, options, this, metadata.revision(), metadata.compactedRevision());
    }

    boolean retain() {
        return references.retain();
    }

    void release() {
        if (references.release()) {
            layout.close();
            options.close();
            database.rocks().releaseSnapshot(snapshot);
            database.release();
        }
    }
}
