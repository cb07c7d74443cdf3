package io.cairn.statemachine.store;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The {@link Layout} of one snapshot. Readers add what they find, and the next snapshot inherits it. A reader may finish
 * many entries later, so each cache links to its successor with the changes between them. Thread-safe.
 */
final class LayoutCache {
    private final AtomicReference<Layout> known = new AtomicReference<>(Layout.UNKNOWN);
    private volatile @Nullable Link link;
    private volatile boolean closed;

    private record Link(RowChanges changes, LayoutCache next) {}

    Layout get() {
        return Objects.requireNonNull(known.get());
    }

    /** Adds to this layout and to the newest one that it is linked to. */
    void learn(Layout found, SharedSnapshot snapshot) {
        add(found);
        Layout carried = found;
        for (Link step = link; step != null; step = step.next().link) {
            carried = carried.after(step.changes(), snapshot);
            if (step.next().link == null) {
                step.next().add(carried);
            }
        }
    }

    private void add(Layout found) {
        known.updateAndGet(layout -> layout.with(found));
    }

    /** Call when the snapshot has no readers left. */
    void close() {
        closed = true;
        known.set(Layout.UNKNOWN);
    }

    /** The caches of a database, from the oldest that has readers. Apply thread. */
    static final class Chain {
        /** The heap for the changes in all links: about 20,000 puts. Older readers learn only for themselves. */
        static final long BYTES_MAX = 4 << 20;

        private LayoutCache oldest;
        private LayoutCache newest;
        private long bytes;

        Chain(LayoutCache first) {
            oldest = first;
            newest = first;
        }

        /**
         * @param next the empty cache of the snapshot
         * @param snapshot the first with these changes
         */
        void append(RowChanges changes, LayoutCache next, SharedSnapshot snapshot) {
            // The link comes first: what a reader adds is then either inherited here or passed on by the reader.
            newest.link = new Link(changes, next);
            Layout inherited = newest.get().after(changes, snapshot);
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
