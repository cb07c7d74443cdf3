package io.cairn.server.etcd.watch;

import io.cairn.store.model.Events;

/** Limits on how long one watch can delay the others. The limits on the memory of watches are in the memory plan. */
final class WatchLimits {
    /** The maximum number of revisions in a page of events, which equals etcd's batch size. */
    static final int PAGE_REVISIONS = 1000;

    /**
     * The size limit of a page of events. A client that stops reading costs about one page of memory, which is the data
     * that was written to its stream before backpressure set in.
     */
    static final long PAGE_BYTES = 512 << 10;

    static final Events.Limits PAGE = new Events.Limits(PAGE_REVISIONS, PAGE_BYTES);

    /**
     * The number of bytes of new events, summed over all watches, at which the collected events are sent. The size is
     * far below the message limit of clients.
     */
    static final long COLLECTED_BYTES_GOAL = 256 << 10;

    /** The maximum heap size of the responses that one pass over a large revision may have open. */
    static final long PASS_BYTES = 2 << 20;

    /** The bytes that a response keeps on the heap even if the rest is on disk. */
    static final long RESPONSE_BUFFER_BYTES = 32 << 10;

    /** The approximate heap size of the objects around an event's key and value. */
    static final int EVENT_BYTES = 256;

    /**
     * The maximum number of cursors that one step of {@link WatchCatchUp} serves, as in etcd. Serving all lagging
     * cursors in one step would delay new events.
     */
    static final int CURSORS_PER_TURN = 512;

    /** Requests handled between two checks for new events. */
    static final int REQUESTS_PER_TURN = 256;

    /**
     * The maximum random fraction that is added to a stream's progress interval, as in etcd. It keeps streams that were
     * opened together from sending their notifications at the same time.
     */
    static final double PROGRESS_JITTER = 0.1;

    private WatchLimits() {}
}
