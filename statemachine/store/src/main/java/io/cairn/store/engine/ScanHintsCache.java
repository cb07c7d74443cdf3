package io.cairn.store.engine;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The {@link ScanHints} of one snapshot. Readers add what they find, and the next snapshot inherits it. A reader may finish
 * many entries later, so each cache links to its successor with the changes between them. Thread-safe.
 */
final class ScanHintsCache {
    private final AtomicReference<ScanHints> known = new AtomicReference<>(ScanHints.UNKNOWN);
    private volatile @Nullable Link link;
    private volatile boolean closed;

    private record Link(RowChanges changes, ScanHintsCache next) {}

    ScanHints get() {
        return Objects.requireNonNull(known.get());
    }

    /** Adds to this layout and to the newest one that it is linked to. */
    void learn(ScanHints found, ReadSnapshot snapshot) {
        add(found);
        ScanHints carried = found;
        for (Link step = link; step != null; step = step.next().link) {
            carried = carried.after(step.changes(), snapshot);
            if (step.next().link == null) {
                step.next().add(carried);
            }
        }
    }

    private void add(ScanHints found) {
        known.updateAndGet(hints -> hints.with(found));
    }

    /** Call when the snapshot has no readers left. */
    void close() {
        closed = true;
        known.set(ScanHints.UNKNOWN);
    }

    /** The caches of a database, from the oldest that has readers. Apply thread. */
    static final class Chain {
        /** The heap for the changes in all links: about 20,000 puts. Older readers learn only for themselves. */
        static final long BYTES_MAX = 4 << 20;

        private ScanHintsCache oldest;
        private ScanHintsCache newest;
        private long bytes;

        Chain(ScanHintsCache first) {
            oldest = first;
            newest = first;
        }

        /**
         * @param next the empty cache of the snapshot
         * @param snapshot the first with these changes
         */
        void append(RowChanges changes, ScanHintsCache next, ReadSnapshot snapshot) {
            // The link comes first: what a reader adds is then either inherited here or passed on by the reader.
            newest.link = new Link(changes, next);
            ScanHints inherited = newest.get().after(changes, snapshot);
            next.known.updateAndGet(inherited::with);
            newest = next;
            bytes += changes.bytes();
            for (Link first = oldest.link; first != null && (oldest.closed || bytes > BYTES_MAX); first = oldest.link) {
                oldest.link = null;
                oldest = first.next();
                bytes -= first.changes().bytes();
            }
        }
    }
}
