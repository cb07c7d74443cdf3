package io.cairn.store.engine;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.engine.Spans.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Ranges of one family that have no rows, but many tombstones. When the gaps exceed their memory limit, all are
 * dropped; scans rediscover the gaps that still matter.
 */
record Gaps(Spans spans) {
    static final Gaps NONE = new Gaps(Spans.NONE);

    /** Returns a single gap with this range, which must not be empty. */
    static Gaps of(KeyRange gap) {
        return new Gaps(Spans.of(List.of(new Span(gap, 0))));
    }

    /** Returns the gap that contains the row, or else the first gap after the row, or null if there is none. */
    @Nullable
    KeyRange from(Bytes row) {
        Span gap = spans.from(row);
        return gap == null ? null : gap.range();
    }

    /** Adds newly found gaps, and joins them with the known gaps that they touch. */
    Gaps with(Gaps found) {
        if (!found.spans.fits()) {
            return this;
        }
        if (spans.all().isEmpty()) {
            return found;
        }
        Gaps all = this;
        for (Span gap : found.spans.all()) {
            all = new Gaps(all.spans.with(of(all.extend(gap.range())).spans));
        }
        return all.spans.fits() ? all : found;
    }

    /** Extends a range by the gaps that touch its ends. */
    KeyRange extend(KeyRange range) {
        Bytes start = range.start();
        Span before = spans.before(start);
        if (before != null && (before.range().contains(start) || Objects.equals(start, before.end()))) {
            start = before.start();
        }
        Bytes end = range.end();
        KeyRange after = end == null ? null : from(end);
        return new KeyRange(start, end != null && after != null && after.contains(end) ? after.end() : end);
    }

    /**
     * Splits the gaps at new rows.
     *
     * @param rows the new rows, in ascending order
     * @param isLong whether a part of a split gap is worth keeping. Without this test, a million new rows could leave a
     *     million small gaps
     */
    Gaps without(List<Bytes> rows, Predicate<KeyRange> isLong) {
        Spans rest = spans.change(
                rows,
                (gap, inside) -> split(gap.range(), inside).stream()
                        .filter(part -> !part.isEmpty() && isLong.test(part))
                        .map(part -> new Span(part, 0))
                        .toList());
        return rest.fits() ? new Gaps(rest) : NONE;
    }

    private static List<KeyRange> split(KeyRange gap, List<Bytes> rows) {
        List<KeyRange> parts = new ArrayList<>();
        Bytes start = gap.start();
        for (Bytes row : rows) {
            parts.add(new KeyRange(start, row));
            start = row.next();
        }
        parts.add(new KeyRange(start, gap.end()));
        return parts;
    }
}
