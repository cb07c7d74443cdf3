package io.cairn.server.etcd.watch;

import io.cairn.store.model.Events;

/** Limits on how long one watch can delay the others. The limits on the memory of watches are in the memory plan. */
final class WatchLimits {
    /** Same as etcd's batch size. */
    static final int PAGE_REVISIONS = 1000;

    /** A stalled reader costs about one page: the data written to its stream before backpressure set in. */
    static final long PAGE_BYTES = 512 << 10;

    static final Events.Limits PAGE = new Events.Limits(PAGE_REVISIONS, PAGE_BYTES);

    /**
     * New events are sent once this much is collected for all watches together. The size is far below the message limit
     * of clients.
     */
    static final long COLLECTED_BYTES_GOAL = 256 << 10;

    /** The maximum heap size of the responses that one pass over a large revision may have open. */
    static final long PASS_BYTES = 2 << 20;

    /** The bytes that a response keeps on the heap even if the rest is on disk. */
    static final long RESPONSE_BUFFER_BYTES = 32 << 10;

    /** The approximate heap size of the objects around an event's key and value. */
    static final int EVENT_BYTES = 256;

    /**
     * Maximum cursors per catch-up turn, as in etcd; serving all lagging cursors in one turn would delay new events.
     */
    static final int CURSORS_PER_TURN = 512;

    /** Requests handled between two checks for new events. */
    static final int REQUESTS_PER_TURN = 256;

    /** Keeps streams opened together from sending progress in lockstep: 10%, as in etcd. */
    static final double PROGRESS_JITTER = 0.1;

    private WatchLimits() {}
}
