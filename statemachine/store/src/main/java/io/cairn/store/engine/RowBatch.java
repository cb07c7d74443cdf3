package io.cairn.store.engine;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.rocksdb.RocksFailures;
import io.cairn.store.row.Family;
import io.cairn.store.row.RowOverlay;
import io.cairn.store.row.RowSink;
import io.cairn.store.row.TableOverlay;
import io.cairn.store.row.UserDataRows;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Rows that are written to a database atomically, with RocksDB's WAL disabled. Add the rows of a family in key order, so
 * that most of each insert's search path through the memtable is already in the CPU cache. Not thread-safe.
 */
public final class RowBatch implements RowSink, AutoCloseable {
    /**
     * The size up to which the write batch is reused for the next entry. A larger batch is replaced, because a cleared
     * batch keeps its native memory.
     */
    private static final long KEPT_BATCH_BYTES_MAX = 4 << 20;

    private final Database database;
    private final WriteOptions options = new WriteOptions().setDisableWAL(true);
    private WriteBatch batch = new WriteBatch();

    public RowBatch(Database database) {
        this.database = database;
    }

    @Override
    public void put(Family family, byte[] key, byte @Nullable [] value) {
        try {
            if (value == null) {
                batch.delete(database.families().writable(family), key);
            } else {
                batch.put(database.families().writable(family), key, value);
            }
        } catch (RocksDBException e) {
            throw RocksFailures.writing(e);
        }
    }

    /** Adds the changes of the tables. */
    public void add(RowOverlay changes) {
        add(key -> Family.META, changes.meta());
        add(UserDataRows::family, changes.userData());
        add(key -> Family.LEASE, changes.leases());
    }

    private void add(Function<Bytes, Family> families, TableOverlay rows) {
        rows.changes().forEach((key, row) -> put(families.apply(key), key.unsafeArray(), row.orElse(null)));
        try {
            for (KeyRange range : rows.discarded()) {
                batch.deleteRange(
                        database.families().writable(families.apply(range.start())),
                        range.start().unsafeArray(),
                        Objects.requireNonNull(range.end()).unsafeArray());
            }
        } catch (RocksDBException e) {
            throw RocksFailures.writing(e);
        }
    }

    /** Returns the size of the rows that are not written yet, in bytes. */
    public long bytes() {
        return batch.getDataSize();
    }

    /** Writes the rows, and empties this batch. */
    public void write() {
        try {
            database.rocks().write(options, batch);
        } catch (RocksDBException e) {
            throw RocksFailures.writing(e);
        }
        if (bytes() > KEPT_BATCH_BYTES_MAX) {
            batch.close();
            batch = new WriteBatch();
        } else {
            batch.clear();
        }
    }

    @Override
    public void close() {
        batch.close();
        options.close();
    }
}
