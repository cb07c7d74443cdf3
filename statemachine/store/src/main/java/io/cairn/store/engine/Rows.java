package io.cairn.store.engine;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.engine.State.LeaseTable;
import io.cairn.store.model.KeyValue;
import io.cairn.store.model.Lease;
import io.cairn.store.rocksdb.RocksFailures;
import io.cairn.store.row.Family;
import io.cairn.store.row.RowKeys;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.UserDataRows;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;

/** Reads a database at a RocksDB snapshot, or reads its live state if no snapshot is given. */
public final class Rows implements State {
    private final Database database;
    private final ReadOptions options;
    private final @Nullable ReadSnapshot snapshot;
    private final long revision;
    private final long compactedRevision;

    /**
     * Creates a reader of the database.
     *
     * @param options the options for point lookups; must use the same snapshot. The caller retains ownership
     */
    public Rows(
            Database database,
            ReadOptions options,
            @Nullable ReadSnapshot snapshot,
            long revision,
            long compactedRevision) {
        this.database = database;
        this.options = options;
        this.snapshot = snapshot;
        this.revision = revision;
        this.compactedRevision = compactedRevision;
    }

    @Override
    public long revision() {
        return revision;
    }

    @Override
    public long compactedRevision() {
        return compactedRevision;
    }

    @Override
    public @Nullable KeyValue get(Bytes key, long at) {
        KeyValue newest = snapshot == null ? stored(key) : database.keys().get(key, revision, () -> stored(key));
        if (at >= revision || newest != null && newest.modRevision() <= at) {
            return newest;
        }
        try (HistoricalCursor cursor = new HistoricalCursor(this, KeyRange.single(key), at)) {
            return cursor.next() ? cursor.keyValue() : null;
        }
    }

    private @Nullable KeyValue stored(Bytes key) {
        byte[] row = read(Family.LATEST, key.unsafeArray());
        return row == null ? null : LatestRow.keyValue(row, this::history);
    }

    @Override
    public @Nullable KeyValue withoutValue(Bytes key) {
        byte[] row = read(Family.LATEST, key.unsafeArray());
        return row == null ? null : LatestRow.withoutValue(key, row);
    }

    /** Reads a row of the history that another row refers to. */
    byte[] history(byte[] key) {
        byte[] row = read(Family.HISTORY, key);
        if (row == null) {
            throw HistoryLookups.missing(RowKeys.historyMain(key));
        }
        return row;
    }

    @Override
    public Cursor cursor(KeyRange range, long at) {
        if (at >= revision) {
            return latest(range);
        }
        try (HistoricalReadCost past = new HistoricalReadCost(this, range, at)) {
            Cursor recent = RecentCursor.open(this, range, at, past::reaches);
            return recent == null ? new HistoricalCursor(this, range, at) : recent;
        }
    }

    /** Returns a cursor over the latest versions of the keys in a range. */
    Cursor latest(KeyRange range) {
        return new CachedCursor(database.ranges(), part -> new LatestCursor(this, part), range, revision);
    }

    @Override
    public long count(KeyRange range, long at) {
        if (range.isEmpty()) {
            return 0;
        }
        ReadSnapshot pin = Objects.requireNonNull(snapshot);
        Counts known = pin.hints().counts();
        return at < revision
                ? database.pastCounts().count(this, range, at, known)
                : new RangeCounter(part -> cursor(part, at), found -> pin.learn(ScanHints.of(found)))
                        .count(range, known);
    }

    @Override
    public RowTable meta() {
        return new StoredTable(this, key -> Family.META);
    }

    @Override
    public RowTable userData() {
        return new StoredTable(this, UserDataRows::family);
    }

    @Override
    public LeaseRows leases() {
        return new LeaseRows(this);
    }

    byte @Nullable [] read(Family family, byte[] row) {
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

    /** Iterates over the latest versions of the keys in a range. */
    static final class LatestCursor implements State.Cursor {
        private final Scan scan;
        private final HistoryLookups history;
        private final KeyRange range;
        private boolean started;
        private boolean ended;

        LatestCursor(Rows rows, KeyRange range) {
            this.history = new HistoryLookups(rows);
            this.range = range;
            this.ended = range.isEmpty();
            Bytes end = range.end();
            this.scan = rows.scan(Family.LATEST, end == null ? null : end.unsafeArray());
        }

        @Override
        public boolean next() {
            if (ended) {
                return false;
            }
            ended = !(started ? scan.next() : scan.seek(range.start().unsafeArray()));
            started = true;
            return !ended;
        }

        @Override
        public Bytes key() {
            return Bytes.unsafeWrap(scan.key());
        }

        @Override
        public KeyValue keyValue() {
            return LatestRow.keyValue(scan.value(), history::row);
        }

        @Override
        public KeyValue withoutValue() {
            return LatestRow.withoutValue(key(), scan.value());
        }

        @Override
        public void close() {
            scan.close();
            history.close();
        }
    }

    /** The leases that are in a database. */
    public record LeaseRows(Rows rows) implements LeaseTable {
        @Override
        public @Nullable Lease get(long id) {
            byte[] value = rows.read(Family.LEASE, LeaseKeys.lease(id).unsafeArray());
            return value == null ? null : LeaseKeys.decode(id, value);
        }

        @Override
        public boolean keys(long id, Predicate<Bytes> wanted) {
            try (Scan scan = rows.scan(Family.LEASE, LeaseKeys.afterKeys(id))) {
                for (boolean more = scan.seek(LeaseKeys.firstKey(id)); more; more = scan.next()) {
                    if (!wanted.test(LeaseKeys.attached(scan.key()))) {
                        return false;
                    }
                }
            }
            return true;
        }

        /** Visits all leases, by unsigned ID. */
        public void all(Consumer<Lease> visitor) {
            try (Scan scan = rows.scan(Family.LEASE, LeaseKeys.afterLeases())) {
                for (boolean more = scan.seek(LeaseKeys.firstLease()); more; more = scan.next()) {
                    visitor.accept(LeaseKeys.decode(LeaseKeys.id(scan.key()), scan.value()));
                }
            }
        }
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
    }
}
