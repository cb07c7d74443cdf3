package io.cairn.store.engine;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.row.Family;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@link Gaps} of one column family in a snapshot, and adds them to the snapshot's {@link ScanHints}. A gap
 * is a range that has many tombstones and no live rows.
 */
record GapSearch(ReadSnapshot snapshot, Family family) {
    /**
     * The number of consecutive tombstones and old versions that count as a gap. About 32 deleted rows leave that many,
     * and stepping over them costs as much as a few seeks. The old versions of an overwritten row never reach this
     * limit, because RocksDB seeks past the rest after eight versions.
     */
    static final long SKIPS_MAX = 64;

    private Gaps known() {
        return snapshot.hints().gaps(family);
    }

    boolean isKnown(Bytes row) {
        KeyRange gap = known().from(row);
        return gap != null && gap.contains(row);
    }

    /** If a known gap contains the row, returns the end of that gap (null if unbounded); otherwise returns the row. */
    @Nullable
    Bytes skip(Bytes row) {
        KeyRange gap = known().from(row);
        return gap != null && gap.contains(row) ? gap.end() : row;
    }

    /** Records the gap at the start of a range and returns the first row after it; null if the range has no rows. */
    @Nullable
    Bytes cross(KeyRange range) {
        KeyRange gap = measure(range, RowIterator.UNLIMITED);
        if (!gap.isEmpty()) {
            snapshot.learn(ScanHints.of(family, gap));
        }
        Bytes end = gap.end();
        return end != null && range.contains(end) ? end : null;
    }

    /**
     * Looks for a gap that begins at a deleted row. The search seeks over known gaps, and stops where it would have to
     * skip more than {@code skipsMax} consecutive tombstones and old versions.
     */
    void explore(Bytes deleted, long skipsMax) {
        KeyRange gap = measure(new KeyRange(deleted, null), skipsMax);
        if (!gap.isEmpty() && (!known().extend(gap).equals(gap) || isLong(gap))) {
            snapshot.learn(ScanHints.of(family, gap));
        }
    }

    /**
     * Returns whether a scan of this range, which has no rows, would exceed the limit on skipped tombstones and old
     * versions.
     */
    boolean isLong(KeyRange gap) {
        try (RowIterator rows = snapshot.iterator(family, gap.end(), SKIPS_MAX)) {
            return !rows.seek(gap.start().unsafeArray()) && rows.gaveUp();
        }
    }

    /**
     * Returns the gap at the start of the range; the gap may extend beyond the range. Steps only through the parts that
     * are not known gaps.
     */
    private KeyRange measure(KeyRange range, long skipsMax) {
        Gaps known = known();
        Bytes reached = range.start();
        while (reached != null && range.contains(reached)) {
            KeyRange ahead = known.from(reached);
            if (ahead != null && ahead.contains(reached)) {
                reached = ahead.end();
                continue;
            }
            Bytes stop = ahead != null && range.contains(ahead.start()) ? ahead.start() : range.end();
            try (RowIterator rows = snapshot.iterator(family, stop, skipsMax)) {
                if (rows.seek(reached.unsafeArray())) {
                    return new KeyRange(range.start(), Bytes.unsafeWrap(rows.key()));
                }
                if (rows.gaveUp()) {
                    break;
                }
            }
            reached = stop;
        }
        return new KeyRange(range.start(), reached);
    }
}
