package io.cairn.store.keys;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.engine.Counts;
import io.cairn.store.engine.ReadSnapshot;
import io.cairn.store.engine.Rows;
import io.cairn.store.engine.Scan;
import io.cairn.store.engine.ScanHints;
import io.cairn.store.leases.Leases;
import io.cairn.store.model.KeyValue;
import io.cairn.store.row.Family;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The stored keys at a published revision. */
public record KeyRows(Rows stored, KeyCaches caches, long revision, long compactedRevision) implements KeyState {
    @Override
    public @Nullable KeyValue get(Bytes key, long at) {
        KeyValue newest =
                stored.snapshot() == null ? newest(key) : caches.keys().get(key, revision, () -> newest(key));
        if (at >= revision || newest != null && newest.modRevision() <= at) {
            return newest;
        }
        try (HistoricalCursor cursor = new HistoricalCursor(this, KeyRange.single(key), at)) {
            return cursor.next() ? cursor.keyValue() : null;
        }
    }

    private @Nullable KeyValue newest(Bytes key) {
        byte[] row = stored.read(Family.LATEST, key.unsafeArray());
        return row == null ? null : LatestRow.keyValue(row, this::history);
    }

    @Override
    public @Nullable KeyValue withoutValue(Bytes key) {
        byte[] row = stored.read(Family.LATEST, key.unsafeArray());
        return row == null ? null : LatestRow.withoutValue(key, row);
    }

    /** Reads a row of the history that another row refers to. */
    byte[] history(byte[] key) {
        byte[] row = stored.read(Family.HISTORY, key);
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
        return new CachedCursor(caches.ranges(), part -> new LatestCursor(this, part), range, revision);
    }

    @Override
    public long count(KeyRange range, long at) {
        if (range.isEmpty()) {
            return 0;
        }
        ReadSnapshot pin = Objects.requireNonNull(stored.snapshot());
        Counts known = pin.hints().counts();
        return at < revision
                ? caches.pastCounts().count(this, range, at, known)
                : new RangeCounter(part -> cursor(part, at), found -> pin.learn(ScanHints.of(found)))
                        .count(range, known);
    }

    @Override
    public Leases leases() {
        return new Leases(stored.leases());
    }

    /** See {@link Rows#scan}. */
    Scan scan(Family family, byte @Nullable [] end) {
        return stored.scan(family, end);
    }

    /** Iterates over the latest versions of the keys in a range. */
    static final class LatestCursor implements KeyState.Cursor {
        private final Scan scan;
        private final HistoryLookups history;
        private final KeyRange range;
        private boolean started;
        private boolean ended;

        LatestCursor(KeyRows rows, KeyRange range) {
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
}
