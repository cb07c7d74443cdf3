package io.cairn.store.keys;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.engine.Counts;
import io.cairn.store.engine.Spans;
import io.cairn.store.engine.Spans.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Counts the keys of one range. Adds up the known {@link Counts}, scans the rest of the range, and reports the new
 * counts so that they can be cached.
 */
final class RangeCounter {
    /** The number of keys in a new span, about half of a Kubernetes list page. Smaller ranges are simply scanned. */
    static final int STRIDE = 256;

    /**
     * The number of spans after which a long scan reports what it has found. It does not wait until its end, since
     * counts that are reported too late do not reach the newest {@code ScanHintsCache}.
     */
    private static final int SPANS_PER_REPORT = 128;

    /**
     * The maximum length of a key that serves as the boundary between two spans. A span stores its boundaries, so a few
     * long keys could otherwise use up the memory for all spans. A span begins at a longer key only if the requested
     * range does.
     */
    static final int BOUNDARY_BYTES_MAX = 8 << 10;

    /**
     * If a range begins at most this many keys into a span, the keys before the range are counted and subtracted from
     * the span's count. For example, if a range begins at the fourth key of a span of 256 keys, the counter steps over
     * 3 keys instead of 253.
     */
    private static final int SKIPPED_MAX = 16;

    private final Function<KeyRange, KeyState.Cursor> keys;
    private final Consumer<Counts> report;
    private final List<Span> found = new ArrayList<>();

    /**
     * Creates a counter that passes newly counted spans to {@code report}.
     *
     * @param keys a function that opens cursors at the revision being counted
     */
    RangeCounter(Function<KeyRange, KeyState.Cursor> keys, Consumer<Counts> report) {
        this.keys = keys;
        this.report = report;
    }

    /** Returns the number of keys in a range, which must not be empty. */
    long count(KeyRange range, Counts known) {
        long count = 0;
        Bytes reached = range.start();
        for (Span span : known.spans().overlapping(range)) {
            if (reached != null) {
                count += scanIntoSpans(new KeyRange(reached, span.start()));
            }
            count += countPart(span, range);
            reached = span.end();
        }
        if (reached != null) {
            count += scanIntoSpans(new KeyRange(reached, range.end()));
        }
        if (count >= STRIDE) {
            reportFound();
        }
        return count;
    }

    private long countPart(Span span, KeyRange range) {
        Bytes start = span.range().contains(range.start()) ? range.start() : span.start();
        Bytes end = range.end();
        KeyRange part = new KeyRange(start, end != null && span.range().contains(end) ? end : span.end());
        if (part.equals(span.range())) {
            return span.rows();
        }
        if (Objects.equals(part.end(), span.end())) {
            long skipped = countUpTo(SKIPPED_MAX + 1, new KeyRange(span.start(), start));
            if (skipped <= SKIPPED_MAX) {
                return span.rows() - skipped;
            }
        }
        long count = countUpTo(Long.MAX_VALUE, part);

        if (count > 2 * STRIDE) {
            // The span has grown or was joined, so it is divided to speed up the count for the next page.
            scanIntoSpans(span.range());
        }
        return count;
    }

    private long countUpTo(long limit, KeyRange range) {
        long count = 0;
        try (KeyState.Cursor cursor = keys.apply(range)) {
            while (count < limit && cursor.next()) {
                count++;
            }
        }
        return count;
    }

    /** Scans a range, divides it into spans, and returns its count. */
    private long scanIntoSpans(KeyRange range) {
        if (range.isEmpty()) {
            return 0;
        }
        long total = 0;
        long rows = 0;
        Bytes start = range.start();
        try (KeyState.Cursor cursor = keys.apply(range)) {
            for (; cursor.next(); rows++, total++) {
                if (rows >= STRIDE && cursor.key().length() <= BOUNDARY_BYTES_MAX) {
                    add(new Span(new KeyRange(start, cursor.key()), rows));
                    start = cursor.key();
                    rows = 0;
                }
            }
        }
        add(new Span(new KeyRange(start, range.end()), rows));
        return total;
    }

    private void add(Span span) {
        found.add(span);
        if (found.size() == SPANS_PER_REPORT) {
            reportFound();
        }
    }

    private void reportFound() {
        if (!found.isEmpty()) {
            report.accept(new Counts(Spans.of(found)));
            found.clear();
        }
    }
}
