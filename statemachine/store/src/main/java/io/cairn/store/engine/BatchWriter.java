package io.cairn.store.engine;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.engine.Overlay.Change;
import io.cairn.store.rocksdb.RocksFailures;
import io.cairn.store.row.Family;
import io.cairn.store.row.LocalRows;
import io.cairn.store.row.RowKeys;
import io.cairn.store.row.RowKeys.IndexValue;
import io.cairn.store.row.TableOverlay;
import io.cairn.store.row.UserDataRows;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * Writes the changes of one or more entries as one RocksDB batch, with RocksDB's WAL disabled. The rows of a family are added in
 * key order, so that most of each insert's search path through the memtable is already in the CPU cache.
 */
public final class BatchWriter implements AutoCloseable {
    /**
     * The size up to which the write batch is reused for the next entry. A larger batch is replaced, because a cleared
     * batch keeps its native memory.
     */
    private static final long KEPT_BATCH_BYTES_MAX = 4 << 20;

    private final WriteOptions options = new WriteOptions().setDisableWAL(true);
    private final RunningChecksum checksum = new RunningChecksum();
    private WriteBatch batch = new WriteBatch();

    /**
     * Adds the keys and leases that an entry changed to the batch, and computes the entry's checksum. The other rows are
     * added by {@link #commit}, because consecutive entries often overwrite the same ones.
     *
     * @return {@code after}, with the checksum that covers the entry
     */
    public StoreMetadata add(Database database, Overlay entry, StoreMetadata after) {
        try {
            checksum.begin(after);
            addHistory(database, entry);
            addIndex(database, entry);
            addLatest(database, entry);
            addToChecksum(key -> Family.META, entry.meta());
            addToChecksum(UserDataRows::family, entry.userData());
            add(database, entry.leases());
            return after.withChecksum(checksum.value());
        } catch (RocksDBException e) {
            throw RocksFailures.writing(e);
        }
    }

    /**
     * Writes the entries that were added, together with the metadata.
     *
     * @param state the merged changes of those entries, or null if only the metadata changed
     */
    public void commit(Database database, @Nullable Overlay state, StoreMetadata before, StoreMetadata after) {
        try {
            if (state != null) {
                add(database, key -> Family.META, state.meta());
                add(database, UserDataRows::family, state.userData());
            }
            MetaRows.write(batch, database.handle(Family.META), before, after);
            writeBatch(database);
            if (state != null) {
                database.ranges().apply(state.newest(), state.revision());
                database.keys().apply(state.newest(), state.revision());
            }
        } catch (RocksDBException e) {
            throw RocksFailures.writing(e);
        }
    }

    /** Writes the changes and the metadata of one entry. */
    public void write(Database database, Overlay entry, StoreMetadata before, StoreMetadata after) {
        commit(database, entry, before, add(database, entry, after));
    }

    private void writeBatch(Database database) throws RocksDBException {
        database.rocks().write(options, batch);
        if (batch.getDataSize() > KEPT_BATCH_BYTES_MAX) {
            batch.close();
            batch = new WriteBatch();
        } else {
            batch.clear();
        }
    }

    private void addHistory(Database database, Overlay state) throws RocksDBException {
        for (Change change : state.changes()) {
            set(
                    database,
                    Family.HISTORY,
                    RowKeys.history(change.main(), change.sub(), change.isDelete()),
                    change.row());
        }
    }

    private void addIndex(Database database, Overlay state) throws RocksDBException {
        for (Change newest : state.newest()) {
            for (Change change = newest; change != null; change = change.older()) {
                byte[] row = RowKeys.index(change.key(), change.main(), change.sub());
                set(database, Family.INDEX, row, IndexValue.of(change.isDelete()));
            }
        }
    }

    private void addLatest(Database database, Overlay state) throws RocksDBException {
        for (Change change : state.newest()) {
            byte[] row = change.isDelete() ? null : LatestRow.encode(change);
            set(database, Family.LATEST, change.key().unsafeArray(), row);
        }
    }

    private void addToChecksum(Function<Bytes, Family> families, TableOverlay rows) {
        rows.changes().forEach((key, row) -> {
            Family family = families.apply(key);
            if (!LocalRows.includes(family, key.unsafeArray())) {
                checksum.add(family, key.unsafeArray(), row.orElse(null));
            }
        });
        for (KeyRange range : rows.discarded()) {
            checksum.add(families.apply(range.start()), range.start().unsafeArray(), end(range));
        }
    }

    private void add(Database database, Function<Bytes, Family> families, TableOverlay rows) throws RocksDBException {
        for (Map.Entry<Bytes, Optional<byte[]>> row : rows.changes().entrySet()) {
            put(
                    database,
                    families.apply(row.getKey()),
                    row.getKey().unsafeArray(),
                    row.getValue().orElse(null));
        }
        for (KeyRange range : rows.discarded()) {
            batch.deleteRange(
                    database.handle(families.apply(range.start())),
                    range.start().unsafeArray(),
                    end(range));
        }
    }

    private static byte[] end(KeyRange range) {
        return Objects.requireNonNull(range.end()).unsafeArray();
    }

    private void add(Database database, LeaseOverlay leases) throws RocksDBException {
        for (Map.Entry<Bytes, LeaseOverlay.Edit> row : leases.newest().entrySet()) {
            set(
                    database,
                    Family.LEASE,
                    row.getKey().unsafeArray(),
                    row.getValue().value());
        }
    }

    /** Adds a row to the batch and the checksum. A null value deletes the row. */
    private void set(Database database, Family family, byte[] key, byte @Nullable [] value) throws RocksDBException {
        checksum.add(family, key, value);
        put(database, family, key, value);
    }

    private void put(Database database, Family family, byte[] key, byte @Nullable [] value) throws RocksDBException {
        if (value == null) {
            batch.delete(database.handle(family), key);
        } else {
            batch.put(database.handle(family), key, value);
        }
    }

    /** Writes one row of the meta family, outside any entry. */
    public void writeMeta(Database database, byte[] key, byte[] value) throws RocksDBException {
        database.rocks().put(database.handle(Family.META), options, key, value);
    }

    /** Writes the current format version to a fresh database. */
    public void writeFormat(Database database) {
        try {
            MetaRows.writeFormat(batch, database.handle(Family.META));
            writeBatch(database);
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
