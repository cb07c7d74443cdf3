package io.cairn.store.engine;

import io.cairn.store.rocksdb.RocksFailures;
import io.cairn.store.row.Family;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;
import org.rocksdb.Snapshot;
import org.rocksdb.Status;

/**
 * Wraps a RocksDB iterator over one column family, and owns its native resources. A read error causes an exception, so
 * it cannot be mistaken for the end of the data.
 */
public final class RowIterator implements AutoCloseable {
    /** The value of {@code skipsMax} that sets no limit. */
    static final long UNLIMITED = 0;

    /** Java allocates a small array much faster than native code can, which outweighs a second copy up to this size. */
    private static final int SMALL_BYTES_MAX = 512;

    private final Database database;
    private final Family family;
    private final @Nullable Slice bound;
    private final ReadOptions options;
    private final RocksIterator iterator;
    private final ByteBuffer small = ByteBuffer.allocate(SMALL_BYTES_MAX);

    /**
     * Opens an iterator.
     *
     * @param snapshot the snapshot to read, or null to read the live database
     * @param end the exclusive upper bound, or null to scan to the end of the family
     * @param skipsMax the number of skipped tombstones and old versions after which a seek or step gives up
     * @param cached whether the blocks that the iterator reads go into the block cache
     */
    RowIterator(
            Database database,
            Family family,
            @Nullable Snapshot snapshot,
            byte @Nullable [] end,
            long skipsMax,
            boolean cached) {
        this.database = database;
        this.family = family;
        bound = end == null ? null : new Slice(end);
        options = new ReadOptions().setMaxSkippableInternalKeys(skipsMax);
        // A scan of the history or of the commit order needs few rows of a block, or reads the block only once, so the
        // block cache is left to
        // point lookups.
        options.setFillCache(cached && family != Family.HISTORY && family != Family.COMMIT_ORDER);
        if (snapshot != null) {
            options.setSnapshot(snapshot);
        }
        if (bound != null) {
            options.setIterateUpperBound(bound);
        }
        iterator = database.rocks().newIterator(database.handle(family), options);
    }

    /**
     * Moves to the first row at or after the given row. If this returns false, call {@link #gaveUp} to find out why.
     */
    public boolean seek(byte[] row) {
        iterator.seek(row);
        return iterator.isValid();
    }

    /** Moves to the next row. If this returns false, call {@link #gaveUp} to find out why. */
    public boolean next() {
        iterator.next();
        return iterator.isValid();
    }

    /**
     * Returns true if the last move found no row because it reached the skip limit, and false if it reached the end.
     * Throws if the move failed.
     */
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

    /** Throws if the iteration stopped because of an error. Call at the end of an iterator that has no skip limit. */
    public void throwIfFailed() {
        if (gaveUp()) {
            throw new IllegalStateException("the iterator is not at its end");
        }
    }

    public byte[] key() {
        int length = iterator.key(small.clear());
        return length <= SMALL_BYTES_MAX ? Arrays.copyOf(small.array(), length) : iterator.key();
    }

    public byte[] value() {
        int length = iterator.value(small.clear());
        return database.resolve(
                family, length <= SMALL_BYTES_MAX ? Arrays.copyOf(small.array(), length) : iterator.value());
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
