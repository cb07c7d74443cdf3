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
 * Writes all of an entry's changes as one RocksDB batch, with RocksDB's WAL disabled. The rows of a family are added in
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
     * Writes the changes and the metadata of one entry.
     *
     * @param state the entry's changes, or null if only the metadata changed
     * @return {@code after}, with the checksum that covers the entry
     */
    public StoreMetadata write(Database database, @Nullable Overlay state, StoreMetadata before, StoreMetadata after) {
        try {
            batch.clear();
            StoreMetadata written = state == null
                    ? after
                    : addRows(database, state, appendBulkChunks(database, state, before, after), after);
            MetaRows.write(batch, database.handle(Family.META), before, written);
            database.rocks().write(options, batch);
            if (state != null) {
                database.ranges().apply(state.newest(), state.revision());
                database.keys().apply(state.newest(), state.revision());
            }
            if (batch.getDataSize() > KEPT_BATCH_BYTES_MAX) {
                batch.close();
                batch = new WriteBatch();
            }
            return written;
        } catch (RocksDBException e) {
            throw RocksFailures.writing(e);
        }
    }

    /**
     * Appends the entry's large, incompressible chunks of log records to a record file, and returns the pointers to
     * store instead of those chunks. Appends nothing before cluster version 7, because Cairn 1.0 cannot read record
     * files. Also appends nothing for a change outside an entry, because a new file is named after the index of its
     * entry.
     */
    private Map<Bytes, byte[]> appendBulkChunks(
            Database database, Overlay state, StoreMetadata before, StoreMetadata after) throws RocksDBException {
        long index = after.lastEntry().index();
        return before.versions().hasV11() && index > before.lastEntry().index()
                ? database.recordFiles().append(index, state.userData().changes(), batch)
                : Map.of();
    }

    private StoreMetadata addRows(Database database, Overlay state, Map<Bytes, byte[]> pointers, StoreMetadata after)
            throws RocksDBException {
        checksum.begin(after);
        addHistory(database, state);
        addIndex(database, state);
        addLatest(database, state);
        add(database, key -> Family.META, state.meta(), Map.of());
        add(database, UserDataRows::family, state.userData(), pointers);
        add(database, state.leases());
        return after.withChecksum(checksum.value());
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

    private void add(
            Database database, Function<Bytes, Family> families, TableOverlay rows, Map<Bytes, byte[]> pointers)
            throws RocksDBException {
        for (Map.Entry<Bytes, Optional<byte[]>> row : rows.changes().entrySet()) {
            Family family = families.apply(row.getKey());
            byte[] value = row.getValue().orElse(null);
            byte[] pointer = family == Family.RECORDS ? pointers.get(row.getKey()) : null;
            byte[] key = row.getKey().unsafeArray();
            if (pointer == null) {
                set(database, family, key, value);
            } else {
                // The checksum must not depend on where a chunk is stored.
                addToChecksum(family, key, value);
                batch.put(database.handle(family), key, pointer);
            }
        }
        for (KeyRange range : rows.discarded()) {
            Family family = families.apply(range.start());
            byte[] start = range.start().unsafeArray();
            byte[] end = Objects.requireNonNull(range.end()).unsafeArray();
            checksum.add(family, start, end);
            batch.deleteRange(database.handle(family), start, end);
        }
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
        addToChecksum(family, key, value);
        if (value == null) {
            batch.delete(database.handle(family), key);
        } else {
            batch.put(database.handle(family), key, value);
        }
    }

    private void addToChecksum(Family family, byte[] key, byte @Nullable [] value) {
        if (!LocalRows.includes(family, key)) {
            checksum.add(family, key, value);
        }
    }

    /** Writes one row of the meta family, outside any entry. */
    public void writeMeta(Database database, byte[] key, byte[] value) throws RocksDBException {
        database.rocks().put(database.handle(Family.META), options, key, value);
    }

    /** Writes the current format version to a fresh database. */
    public void writeFormat(Database database) {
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
