package io.cairn.store.keys;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.engine.Counts;
import io.cairn.store.engine.ReadSnapshot;
import io.cairn.store.engine.RowIterator;
import io.cairn.store.engine.ScanHints;
import io.cairn.store.engine.Spans;
import io.cairn.store.engine.Spans.Span;
import io.cairn.store.row.Family;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Counts keys in the background before a client requests a count. It divides the keys into spans, which are ranges with
 * a known count, so that a {@link RangeCounter} can add up those counts instead of scanning every key.
 */
public final class KeyPrecounter {
    /**
     * The number of keys above which a span is divided again. A client's count scans the spans at both ends of its
     * range, which takes a few milliseconds for spans of this size.
     */
    public static final int SPAN_KEYS_MAX = 8192;

    /** The maximum number of spans that one step counts, which limits a step to a few milliseconds. */
    private static final int SPANS_PER_STEP = 32;

    private KeyPrecounter() {}

    /** See {@code View.countAhead}. */
    public static boolean step(ReadSnapshot snapshot) {
        KeyRange range = firstToScan(snapshot.hints().counts());
        if (range == null) {
            return false;
        }
        snapshot.learn(ScanHints.of(new Counts(Spans.of(divide(snapshot, range)))));
        // With very long keys, the new counts may not have fit into the memory limit.
        return !range.equals(firstToScan(snapshot.hints().counts()));
    }

    /**
     * Returns the first range that is not counted or whose span has grown too large. A large span is returned only if
     * it has doubled since its last scan. Otherwise a span that cannot be divided would be scanned repeatedly.
     */
    private static @Nullable KeyRange firstToScan(Counts counts) {
        Bytes reached = Bytes.EMPTY;
        for (Span span : counts.spans().all()) {
            if (reached != null && !span.start().equals(reached)) {
                return new KeyRange(reached, span.start());
            }
            if (span.rows() > SPAN_KEYS_MAX && span.rows() > 2 * span.scanned()) {
                return span.range();
            }
            reached = span.end();
        }
        return reached == null ? null : new KeyRange(reached, null);
    }

    /** Returns the first spans of the range. */
    private static List<Span> divide(ReadSnapshot snapshot, KeyRange range) {
        List<Span> spans = new ArrayList<>();
        Bytes start = range.start();
        long rows = 0;
        try (RowIterator keys = snapshot.backgroundIterator(Family.LATEST, range.end())) {
            for (boolean more = keys.seek(start.unsafeArray()); more; more = keys.next(), rows++) {
                if (rows >= RangeCounter.STRIDE && keys.key().length <= RangeCounter.BOUNDARY_BYTES_MAX) {
                    Bytes end = Bytes.unsafeWrap(keys.key());
                    spans.add(new Span(new KeyRange(start, end), rows));
                    if (spans.size() == SPANS_PER_STEP) {
                        return spans;
                    }
                    start = end;
                    rows = 0;
                }
            }
            keys.throwIfFailed();
        }
        spans.add(new Span(new KeyRange(start, range.end()), rows));
        return spans;
    }
}
