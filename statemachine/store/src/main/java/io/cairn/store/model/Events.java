package io.cairn.store.model;

import java.util.List;

/** The result of {@code View.events}. */
public sealed interface Events {
    /**
     * Limits for one call. A revision is never split, so the last revision may exceed the byte limit.
     *
     * @param revisions maximum number of distinct revisions; at least 1
     * @param bytes the size of keys and values after which no further revision begins
     */
    record Limits(int revisions, long bytes) {
        public Limits {
            if (revisions < 1 || bytes < 0) {
                throw new IllegalArgumentException("limits " + revisions + ", " + bytes);
            }
        }
    }

    /**
     * A page of events that contains only whole revisions.
     *
     * @param events the events in the order in which they happened
     * @param next the revision to resume from; all earlier events were in this or a previous page
     */
    record Page(List<Event> events, long next) implements Events {}

    /**
     * The first requested revision has too many events to hold on the heap, as after a range delete or the revocation
     * of a lease.
     */
    record Large(long revision) implements Events {}

    /**
     * The requested revisions have been compacted.
     *
     * @param revision the oldest revision still available
     */
    record Compacted(long revision) implements Events {}
}
