package io.cairn.store.engine;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.rocksdb.RocksFailures;
import io.cairn.store.row.Family;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.RowTables;
import io.cairn.store.row.UserDataRows;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;

/**
 * Reads a database at a RocksDB snapshot, or reads its live state if no snapshot is given.
 *
 * @param options the options for point lookups; must use the same snapshot. The caller retains ownership
 */
public record Rows(
        Database database, ReadOptions options, @Nullable ReadSnapshot snapshot) implements RowTables {
    @Override
    public RowTable meta() {
        return new StoredTable(this, key -> Family.META);
    }

    @Override
    public RowTable userData() {
        return new StoredTable(this, UserDataRows::family);
    }

    @Override
    public RowTable leases() {
        return new StoredTable(this, key -> Family.LEASE);
    }

    /** Returns the value of a row, or null if there is no such row. */
    public byte @Nullable [] read(Family family, byte[] row) {
        try {
            byte[] value = database.rocks().get(database.handle(family), options, row);
            return value == null ? null : database.resolve(family, value);
        } catch (RocksDBException e) {
            throw RocksFailures.reading(e);
        }
    }

    /**
     * Opens a scan.
     *
     * @param end the exclusive upper bound, or null to scan to the end of the family
     */
    public Scan scan(Family family, byte @Nullable [] end) {
        return new Scan(database, family, snapshot, end);
    }

    /**
     * A table of stored rows.
     *
     * @param family a function that returns the family of a row. A scan must stay within one family.
     */
    private record StoredTable(Rows rows, Function<Bytes, Family> family) implements RowTable {
        @Override
        public byte @Nullable [] row(Bytes key) {
            Family of = family.apply(key);
            Optional<byte[]> written =
                    rows.snapshot == null ? null : rows.snapshot.recent().in(of).get(key);
            return written == null ? rows.read(of, key.unsafeArray()) : written.orElse(null);
        }

        @Override
        public List<byte @Nullable []> prefetch(List<Bytes> keys) {
            return keys.size() < 2
                    ? RowTable.super.prefetch(keys)
                    : rows.readAll(keys.stream().map(family).toList(), keys);
        }

        @Override
        public void scan(KeyRange range, BiPredicate<Bytes, byte[]> visitor) {
            if (range.isEmpty()) {
                return;
            }
            Bytes end = range.end();
            try (Scan scan = rows.scan(family.apply(range.start()), end == null ? null : end.unsafeArray())) {
                boolean more = scan.seek(range.start().unsafeArray());
                while (more && visitor.test(Bytes.unsafeWrap(scan.key()), scan.value())) {
                    more = scan.next();
                }
            }
        }

        @Override
        public void scanBackward(KeyRange range, BiPredicate<Bytes, byte[]> visitor) {
            if (!range.isEmpty()) {
                rows.scanBackward(family.apply(range.start()), range, visitor);
            }
        }
    }

    private void scanBackward(Family family, KeyRange range, BiPredicate<Bytes, byte[]> visitor) {
        try (RowIterator rows = new RowIterator(
                database, family, snapshot == null ? null : snapshot.rocks(), range, RowIterator.UNLIMITED, true)) {
            for (boolean found = rows.seekLast(); found; found = rows.previous()) {
                if (!visitor.test(Bytes.unsafeWrap(rows.key()), rows.value())) {
                    return;
                }
            }
            rows.throwIfFailed();
        }
    }

    private List<byte @Nullable []> readAll(List<Family> families, List<Bytes> keys) {
        try {
            List<byte @Nullable []> values = new ArrayList<>(keys.size());
            for (byte[] value : database.rocks()
                    .multiGetAsList(
                            options,
                            families.stream().map(database::handle).toList(),
                            keys.stream().map(Bytes::unsafeArray).toList())) {
                values.add(value == null ? null : database.resolve(families.get(values.size()), value));
            }
            return values;
        } catch (RocksDBException e) {
            throw RocksFailures.reading(e);
        }
    }
}
