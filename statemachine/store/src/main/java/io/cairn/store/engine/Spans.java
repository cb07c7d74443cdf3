package io.cairn.store.engine;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Disjoint ranges of rows in ascending order, each with its number of rows. Immutable; a change copies the list. */
public final class Spans {
    static final Spans NONE = new Spans(List.of(), 0);

    /**
     * The heap limit for one instance. It allows about 2,000 spans with keys of 50 bytes. Copying a list of that size
     * takes microseconds.
     */
    public static final long BYTES_MAX = 512 << 10;

    /** Heap for a span, without the bytes of its keys. */
    private static final int SPAN_BYTES = 160;

    private final List<Span> spans;
    private final long bytes;

    /**
     * A range and its number of rows.
     *
     * @param range a non-empty range
     * @param scanned the number of rows that the range had when it was scanned
     */
    public record Span(KeyRange range, long rows, long scanned) {
        public Span(KeyRange range, long rows) {
            this(range, rows, rows);
        }

        public Bytes start() {
            return range.start();
        }

        @Nullable
        public Bytes end() {
            return range.end();
        }

        private long bytes() {
            Bytes end = end();
            return SPAN_BYTES + start().length() + (end == null ? 0L : end.length());
        }
    }

    private Spans(List<Span> spans, long bytes) {
        this.spans = spans;
        this.bytes = bytes;
    }

    /** Creates an instance from disjoint spans in ascending order. */
    public static Spans of(List<Span> spans) {
        return new Spans(List.copyOf(spans), bytes(spans));
    }

    private static long bytes(List<Span> spans) {
        long bytes = 0;
        for (Span span : spans) {
            bytes += span.bytes();
        }
        return bytes;
    }

    /** Returns all spans. The caller must not modify the list. */
    public List<Span> all() {
        return spans;
    }

    public long bytes() {
        return bytes;
    }

    boolean fits() {
        return bytes <= BYTES_MAX;
    }

    /** Returns the span that contains the row, or else the first span after the row, or null if there is none. */
    @Nullable
    Span from(Bytes row) {
        int index = indexFrom(row);
        return index < spans.size() ? spans.get(index) : null;
    }

    /** Returns the last span that begins before the row. */
    @Nullable
    Span before(Bytes row) {
        int index = countBefore(row);
        return index > 0 ? spans.get(index - 1) : null;
    }

    /** Returns the spans that overlap a range, which must not be empty. */
    public List<Span> overlapping(KeyRange range) {
        return spans.subList(indexFrom(range.start()), countBefore(range.end()));
    }

    private int indexFrom(Bytes row) {
        int before = countBefore(row);
        return before > 0 && spans.get(before - 1).range().contains(row) ? before - 1 : before;
    }

    /** Returns the number of spans that begin before the row, or of all spans if the row is null. */
    private int countBefore(@Nullable Bytes row) {
        if (row == null) {
            return spans.size();
        }
        int low = 0;
        int high = spans.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (spans.get(middle).start().compareTo(row) < 0) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    /** Adds spans, and drops the existing spans that they overlap. */
    Spans with(Spans added) {
        Copy copy = new Copy();
        for (Span span : added.spans) {
            copy.replace(indexFrom(span.start()), countBefore(span.end()), List.of(span));
        }
        return copy.finish();
    }

    /**
     * Replaces each span that contains some of the rows.
     *
     * @param rows row keys in ascending order
     * @param change a function that receives a span and the rows in it, and returns replacement spans within that span
     */
    Spans change(List<Bytes> rows, BiFunction<Span, List<Bytes>, List<Span>> change) {
        Copy copy = new Copy();
        int next = 0;
        while (next < rows.size()) {
            int first = next++;
            Bytes row = rows.get(first);
            int index = indexFrom(row);
            if (index == spans.size()) {
                break;
            }
            Span span = spans.get(index);
            if (span.range().contains(row)) {
                while (next < rows.size() && span.range().contains(rows.get(next))) {
                    next++;
                }
                copy.replace(index, index + 1, change.apply(span, rows.subList(first, next)));
            }
        }
        return copy.finish();
    }

    /** Builds a modified copy from replacements in ascending order. Copies nothing if there are no replacements. */
    private final class Copy {
        private @Nullable List<Span> result;
        private long resultBytes = bytes;
        private int passed;

        void replace(int from, int to, List<Span> replacement) {
            if (result == null) {
                result = new ArrayList<>(spans.size() + replacement.size());
            }
            // The previous replacement may have dropped the first of these spans already.
            int first = Math.max(from, passed);
            result.addAll(spans.subList(passed, first));
            result.addAll(replacement);
            resultBytes += bytes(replacement) - bytes(spans.subList(first, to));
            passed = to;
        }

        Spans finish() {
            if (result == null) {
                return Spans.this;
            }
            result.addAll(spans.subList(passed, spans.size()));
            return new Spans(result, resultBytes);
        }
    }
}
