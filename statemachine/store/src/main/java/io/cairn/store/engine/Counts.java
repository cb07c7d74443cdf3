package io.cairn.store.engine;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.engine.Spans.Span;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The known key counts at one revision, as a list of spans. A span is a key range together with its number of keys.
 * Adjacent spans are joined when the memory limit is exceeded.
 */
public record Counts(Spans spans) {
    public static final Counts NONE = new Counts(Spans.NONE);

    /**
     * The maximum number of keys in a joined span, as a multiple of the mean per span. For example, with a mean of 256
     * keys, adjacent spans are joined up to 1,024 keys. If the spans are contiguous, joining at least halves their
     * number.
     */
    private static final int JOINED_MEANS = 4;

    /**
     * Adds newly found counts. Old counts that overlap the new counts are dropped. If the result exceeds the memory
     * limit even after joining spans, all old counts are dropped.
     */
    public Counts with(Counts found) {
        Spans all = spans.with(found.spans);
        while (!all.fits()) {
            Spans joined = join(all.all());
            if (joined.all().size() == all.all().size()) {
                return found.spans.fits() ? found : this;
            }
            all = joined;
        }
        return new Counts(all);
    }

    private static Spans join(List<Span> spans) {
        long rowsMax = JOINED_MEANS * spans.stream().mapToLong(Span::rows).sum() / spans.size();
        List<Span> joined = new ArrayList<>();
        Span last = spans.get(0);
        for (Span span : spans.subList(1, spans.size())) {
            if (Objects.equals(span.start(), last.end()) && last.rows() + span.rows() <= rowsMax) {
                last = new Span(
                        new KeyRange(last.start(), span.end()),
                        last.rows() + span.rows(),
                        last.scanned() + span.scanned());
            } else {
                joined.add(last);
                last = span;
            }
        }
        joined.add(last);
        return Spans.of(joined);
    }

    /**
     * Returns the counts after keys were created and deleted. Both lists are ascending, and contain a key once for each
     * time it was created or deleted.
     */
    public Counts after(List<Bytes> created, List<Bytes> deleted) {
        return new Counts(add(add(spans, created, 1), deleted, -1));
    }

    private static Spans add(Spans spans, List<Bytes> keys, long each) {
        return spans.change(
                keys,
                (span, inside) -> List.of(new Span(span.range(), span.rows() + each * inside.size(), span.scanned())));
    }
}
