package io.cairn.statemachine.store;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.statemachine.store.Overlay.Change;
import io.cairn.statemachine.store.RowKeys.IndexValue;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Writes all of an entry's changes as one RocksDB batch, with RocksDB's WAL disabled. The rows of a family are added in
 * their order, so that each insert finds most of its way through the memtable in the CPU's cache.
 */
final class Writer implements AutoCloseable {
    /** A cleared batch keeps its native memory, so one that has grown beyond the usual entry is replaced. */
    private static final long KEPT_BATCH_BYTES_MAX = 4 << 20;

    private final WriteOptions options = new WriteOptions().setDisableWAL(true);
    private WriteBatch batch = new WriteBatch();

    /** @param state null if only the metadata changed */
    void write(Database database, @Nullable Overlay state, StoreMetadata before, StoreMetadata after) {
        try {
            batch.clear();
            MetaRows.write(batch, database.handle(Family.META), before, after);
            if (state != null) {
                addHistory(database.handle(Family.HISTORY), state);
                addIndex(database.handle(Family.INDEX), state);
                addLatest(
                        database.handle(Family.LATEST), state, after.versions().cluster());
                add(database.handle(Family.META), state.meta());
                add(database.handle(Family.APPLICATION), state.application());
                add(database.handle(Family.LEASE), state.leases());
            }
            database.rocks().write(options, batch);
            if (state != null) {
                database.ranges().apply(state.newest(), state.revision());
            }
            if (batch.getDataSize() > KEPT_BATCH_BYTES_MAX) {
                batch.close();
                batch = new WriteBatch();
            }
        } catch (RocksDBException e) {
            throw RocksFailures.writing(e);
        }
    }

    private void addHistory(ColumnFamilyHandle history, Overlay state) throws RocksDBException {
        for (Change change : state.changes()) {
            batch.put(history, RowKeys.history(change.main(), change.sub(), change.isDelete()), change.row());
        }
    }

    private void addIndex(ColumnFamilyHandle index, Overlay state) throws RocksDBException {
        for (Change newest : state.newest()) {
            for (Change change = newest; change != null; change = change.older()) {
                byte[] row = RowKeys.index(change.key(), change.main(), change.sub());
                batch.put(index, row, IndexValue.of(change.isDelete()));
            }
        }
    }

    private void addLatest(ColumnFamilyHandle latest, Overlay state, int clusterVersion) throws RocksDBException {
        for (Change change : state.newest()) {
            set(latest, change.key(), change.isDelete() ? null : LatestRow.encode(change, clusterVersion));
        }
    }

    private void add(ColumnFamilyHandle family, TableOverlay rows) throws RocksDBException {
        for (Map.Entry<Bytes, Optional<byte[]>> row : rows.changes().entrySet()) {
            set(family, row.getKey(), row.getValue().orElse(null));
        }
        for (KeyRange range : rows.discarded()) {
            batch.deleteRange(
                    family,
                    range.start().unsafeArray(),
                    Objects.requireNonNull(range.end()).unsafeArray());
        }
    }

    private void add(ColumnFamilyHandle family, LeaseOverlay leases) throws RocksDBException {
        for (Map.Entry<Bytes, LeaseOverlay.Edit> row : leases.newest().entrySet()) {
            set(family, row.getKey(), row.getValue().value());
        }
    }

    /** @param value null deletes the row */
    private void set(ColumnFamilyHandle family, Bytes key, byte @Nullable [] value) throws RocksDBException {
        if (value == null) {
            batch.delete(family, key.unsafeArray());
        } else {
            batch.put(family, key.unsafeArray(), value);
        }
    }

    /** Writes one row of the meta family, outside any entry. */
    void writeMeta(Database database, byte[] key, byte[] value) throws RocksDBException {
        database.rocks().put(database.handle(Family.META), options, key, value);
    }

    /** Writes the current format version to a fresh database. */
    void writeFormat(Database database) {
        try {
            batch.clear();
            MetaRows.writeFormat(batch, database.handle(Family.META));
            database.rocks().write(options, batch);
        } catch (RocksDBException e) {
            throw RocksFailures.writing(e);
        }
    }

    @Override
    public void close() {
        batch.close();
        options.close();
    }
}
