package io.cairn.consensus.ratis.rpc;

import io.cairn.consensus.raft.Pipelining;

/**
 * The requests in flight to one follower, except for heartbeats. Requests overlap only while the follower accepts them.
 * After a failure, the leader waits for the remaining requests, and then sends one at a time until one succeeds.
 *
 * <p>Only the replicator's thread changes the window. Other threads read it to avoid waking that thread unnecessarily.
 */
final class AppendWindow {
    /**
     * The maximum number of requests in flight. It exceeds the number of entries in flight for two reasons. Each entry
     * may be followed by a request with its commit index, and a follower may be further away than the majority.
     */
    static final int REQUESTS_MAX = 4 * Pipelining.DEPTH_MAX;

    private enum State {
        PROBING,
        STREAMING,
        DRAINING
    }

    private volatile State state = State.PROBING;
    private volatile int requests;
    private volatile long bytes;
    private volatile long next;

    boolean isEmpty() {
        return requests == 0;
    }

    /** Returns whether a request may follow those in flight. */
    boolean canOverlap() {
        return state == State.STREAMING && requests < REQUESTS_MAX && bytes < Pipelining.BYTES_MAX;
    }

    /** Returns the index after the entries in flight, or {@code acknowledged} if there are none. */
    long next(long acknowledged) {
        return isEmpty() ? acknowledged : Math.max(next, acknowledged);
    }

    /** @param end the index after the request's entries */
    void sent(long end, long requestBytes) {
        next = end;
        count(1, requestBytes);
    }

    /** Prevents further requests until those in flight have completed. */
    void drain() {
        state = State.DRAINING;
    }

    void completed(long requestBytes, boolean accepted) {
        if (!accepted || state == State.DRAINING) {
            state = requests == 1 ? State.PROBING : State.DRAINING;
        } else {
            state = State.STREAMING;
        }
        count(-1, requestBytes);
    }

    @SuppressWarnings("NonAtomicVolatileUpdate") // There is one writer.
    private void count(int sign, long requestBytes) {
        bytes += sign * requestBytes;
        requests += sign;
    }
}
