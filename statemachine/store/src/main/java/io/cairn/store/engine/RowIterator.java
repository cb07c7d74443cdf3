package io.cairn.store.engine;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.rocksdb.RocksFailures;
import io.cairn.store.row.Family;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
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
    private final List<Slice> bounds = new ArrayList<>(2);
    private final ReadOptions options;
    private final RocksIterator iterator;
    private final ByteBuffer small = ByteBuffer.allocate(SMALL_BYTES_MAX);

    /**
     * Opens an iterator.
     *
     * @param snapshot the snapshot to read, or null to read the live database
     * @param range the rows that the iterator can reach
     * @param skipsMax the number of skipped tombstones and old versions after which a seek or step gives up
     * @param cached whether the blocks that the iterator reads go into the block cache
     */
    RowIterator(
            Database database,
            Family family,
            @Nullable Snapshot snapshot,
            KeyRange range,
            long skipsMax,
            boolean cached) {
        this.database = database;
        this.family = family;

        // RocksDB's CRC of blob files takes a fifth of a replay. The only option that skips it also skips the checks of
        // table blocks, and of the indexes that stay in memory for other readers, so no checksum of our own can replace
        // it.
        options = new ReadOptions().setMaxSkippableInternalKeys(skipsMax);
        // A scan of the history or of the commit order needs few rows of a block, or reads the block only once, so the
        // block cache is left to point lookups.
        options.setFillCache(cached && family != Family.HISTORY && family != Family.COMMIT_ORDER);
        if (snapshot != null) {
            options.setSnapshot(snapshot);
        }
        if (!range.start().isEmpty()) {
            options.setIterateLowerBound(bound(range.start()));
        }
        Bytes end = range.end();
        if (end != null) {
            options.setIterateUpperBound(bound(end));
        }
        iterator = database.rocks().newIterator(database.handle(family), options);
    }

    private Slice bound(Bytes row) {
        bounds.add(new Slice(row.unsafeArray()));
        return bounds.getLast();
    }

    /** Like {@link #seek}, to the last row of the range. */
    boolean seekLast() {
        iterator.seekToLast();
        return iterator.isValid();
    }

    /** Like {@link #next}, in the other direction. */
    boolean previous() {
        iterator.prev();
        return iterator.isValid();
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
        bounds.forEach(Slice::close);
    }
}
