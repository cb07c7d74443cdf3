package io.cairn.store.engine;

import io.cairn.store.rocksdb.RocksFailures;
import io.cairn.store.row.Family;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;

/** RocksDB's iterator over one family, with its native resources. Errors are thrown, never mistaken for the end. */
final class RowIterator implements AutoCloseable {
    /** For {@code skipsMax}. */
    static final long UNLIMITED = 0;

    private final @Nullable Slice bound;
    private final ReadOptions options;
    private final RocksIterator iterator;

    /**
     * @param snapshot null to read the live database
     * @param end first row after the scan; null: to the end of the family
     * @param skipsMax the tombstones and old versions after which a move gives up
     * @param cached whether the blocks that it reads go into the block cache
     */
    RowIterator(
            Database database,
            Family family,
            @Nullable Snapshot snapshot,
            byte @Nullable [] end,
            long skipsMax,
            boolean cached) {
        bound = end == null ? null : new Slice(end);
        options = new ReadOptions().setMaxSkippableInternalKeys(skipsMax);
        // A scan needs few rows of a block of the history, or reads it only once. The cache is left to lookups.
        options.setFillCache(cached && family != Family.HISTORY);
        if (snapshot != null) {
            options.setSnapshot(snapshot);
        }
        if (bound != null) {
            options.setIterateUpperBound(bound);
        }
        iterator = database.rocks().newIterator(database.handle(family), options);
    }

    /** Moves to the first row at or after the given one. If this returns false, ask {@link #gaveUp}. */
    boolean seek(byte[] row) {
        iterator.seek(row);
        return iterator.isValid();
    }

    /** If this returns false, ask {@link #gaveUp}. */
    boolean next() {
        iterator.next();
        return iterator.isValid();
    }

    /** Why the last move found no row: it gave up, or else it reached the end. Throws if it failed. */
    boolean gaveUp() {
        try {
            iterator.status();
            return false;
        } catch (RocksDBException e) {
            if (e.getStatus() != null && e.getStatus().getCode() == Status.Code.Incomplete) {
                return true;
            }
            throw RocksFailures.reading(e);
        }
    }

    /** Call at the end of an unlimited iterator. */
    void throwIfFailed() {
        if (gaveUp()) {
            throw new IllegalStateException("the iterator is not at its end");
        }
    }

    byte[] key() {
        return iterator.key();
    }

    byte[] value() {
        return iterator.value();
    }

    @Override
    public void close() {
        iterator.close();
        options.close();
        if (bound != null) {
            bound.close();
        }
    }
}
