package io.cairn.store.engine;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The {@link ScanHints} of one snapshot. Readers add the hints that they find, and the next snapshot inherits them. A
 * reader may find a hint when newer snapshots already exist. Each cache therefore links to its successor and records
 * the changes in between, so that such a hint can be updated and passed on. Thread-safe.
 */
final class ScanHintsCache {
    private final AtomicReference<ScanHints> known = new AtomicReference<>(ScanHints.UNKNOWN);
    private volatile @Nullable Link link;
    private volatile boolean closed;

    private record Link(RowChanges changes, ScanHintsCache next) {}

    ScanHints get() {
        return Objects.requireNonNull(known.get());
    }

    /** Adds hints to this cache and to the newest cache that it is linked to. */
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

    /** Discards the hints. Call when the snapshot has no readers left. */
    void close() {
        closed = true;
        known.set(ScanHints.UNKNOWN);
    }

    /**
     * The caches of a database, starting with the oldest cache that still has readers. Only the apply thread may use
     * it.
     */
    static final class Chain {
        /**
         * The heap limit for the changes in all links, enough for about 20,000 puts. Beyond this limit the oldest links
         * are dropped. Hints that are found in those old snapshots then no longer reach the newest snapshot.
         */
        static final long BYTES_MAX = 4 << 20;

        private ScanHintsCache oldest;
        private ScanHintsCache newest;
        private long bytes;

        Chain(ScanHintsCache first) {
            oldest = first;
            newest = first;
        }

        /**
         * Links the cache of a new snapshot to the chain, and passes the current hints on to it.
         *
         * @param next the empty cache of the new snapshot
         * @param snapshot the first snapshot that includes the changes
         */
        void append(RowChanges changes, ScanHintsCache next, ReadSnapshot snapshot) {
            // The link is set first, so that hints that a reader adds are either inherited here or passed on by the
            // reader.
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
