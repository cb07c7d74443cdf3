package io.cairn.store.engine;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.model.FaultException;
import io.cairn.store.row.Family;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A bounded iterator over one family, which seeks over long runs of tombstones ({@link Gaps}). Errors are thrown, never
 * mistaken for the end.
 */
public final class Scan implements AutoCloseable {
    /**
     * The number of steps that {@link #advance} tries before it seeks. A seek costs about ten steps, so a few wasted
     * steps matter little.
     */
    private static final int STEPS_BEFORE_SEEK = 2;

    /**
     * Each time that a scan has found this many gaps, it doubles the minimum length of the gaps that it records.
     * Recording a short gap costs more than stepping over it.
     */
    private static final int GAPS_BEFORE_DOUBLING = 16;

    private final @Nullable Bytes end;

    /** The search for gaps to seek over, or null if this scan steps over all deleted rows. */
    private final @Nullable GapSearch gaps;

    private RowIterator rows;
    private int gapsFound;
    private boolean started;

    /** The current row's key; null at the end. */
    private byte @Nullable [] key;

    /**
     * Opens a scan.
     *
     * @param snapshot the snapshot to read, or null to read the live database
     * @param end the exclusive upper bound, or null to scan to the end of the family
     */
    Scan(Database database, Family family, @Nullable ReadSnapshot snapshot, byte @Nullable [] end) {
        this.end = end == null ? null : Bytes.unsafeWrap(end);
        this.gaps = snapshot != null && ScanHints.FAMILIES.contains(family) ? new GapSearch(snapshot, family) : null;
        this.rows = snapshot == null
                ? new RowIterator(
                        database, family, null, new KeyRange(Bytes.EMPTY, this.end), RowIterator.UNLIMITED, true)
                : snapshot.iterator(family, this.end, gaps == null ? RowIterator.UNLIMITED : GapSearch.SKIPS_MAX);
    }

    /** Moves to the first row at or after the given row. Returns false if there is none. */
    public boolean seek(byte[] row) {
        started = true;
        Bytes from = Bytes.unsafeWrap(row);
        Bytes start = gaps == null ? from : gaps.skip(from);
        return moved(start != null && (rows.seek(start.unsafeArray()) || rows.gaveUp() && cross(from)));
    }

    /** Like {@link #seek}, but never moves backwards, and is faster if the row is near. */
    public boolean advance(byte[] row) {
        if (!started) {
            return seek(row);
        }
        for (int steps = 0; key != null && Arrays.compareUnsigned(key, row) < 0; steps++) {
            if (steps == STEPS_BEFORE_SEEK) {
                return seek(row);
            }
            next();
        }
        return key != null;
    }

    public boolean next() {
        byte[] last = key();
        if (rows.next()) {
            return moved(true);
        }
        Bytes from = Bytes.unsafeWrap(last).next();
        return gaps != null && gaps.isKnown(from) ? seek(from.unsafeArray()) : moved(rows.gaveUp() && cross(from));
    }

    /** Moves to the first row after a gap whose end is not known yet, and records the gap. */
    private boolean cross(Bytes from) {
        GapSearch search = Objects.requireNonNull(gaps);
        Bytes row = search.cross(new KeyRange(from, end));
        if (++gapsFound % GAPS_BEFORE_DOUBLING == 0) {
            rows.close();
            rows = search.snapshot()
                    .iterator(search.family(), end, GapSearch.SKIPS_MAX << (gapsFound / GAPS_BEFORE_DOUBLING));
        }
        if (row != null && !rows.seek(row.unsafeArray())) {
            throw new FaultException("the store cannot read a row that it has just read");
        }
        return row != null;
    }

    private boolean moved(boolean found) {
        key = found ? rows.key() : null;
        return found;
    }

    /** Returns the key of the current row. The caller must not modify it. */
    public byte[] key() {
        return Objects.requireNonNull(key);
    }

    public byte[] value() {
        return rows.value();
    }

    @Override
    public void close() {
        rows.close();
    }
}
