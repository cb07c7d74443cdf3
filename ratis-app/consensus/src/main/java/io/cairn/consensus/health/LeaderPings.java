package io.cairn.consensus.health;

import io.cairn.common.concurrent.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Measures how long a follower takes to reach the leader of one term. Raft needs only the connections that the leader
 * opens, so Raft alone would keep a leader to which the followers can forward neither reads nor writes. Thread-safe.
 */
final class LeaderPings {
    private final long term;
    private final Clock clock;

    private boolean inFlight;

    /**
     * Whether a ping was sent after the last successful one. If so, {@link #sinceNanos} is when the first such ping was
     * sent.
     */
    private boolean waiting;

    private long sinceNanos;
    private long tookNanos;

    LeaderPings(long term, Clock clock) {
        this.term = term;
        this.clock = clock;
    }

    long term() {
        return term;
    }

    /**
     * Sends a ping, unless the previous ping is still in flight. The ping's future completes with whether the leader
     * responded.
     */
    void send(Supplier<CompletableFuture<Boolean>> ping) {
        if (begin()) {
            ping.get().thenAccept(this::end);
        }
    }

    private synchronized boolean begin() {
        if (inFlight) {
            return false;
        }
        if (!waiting) {
            sinceNanos = clock.nanoTime();
        }
        inFlight = true;
        waiting = true;
        return true;
    }

    private synchronized void end(boolean responded) {
        inFlight = false;
        if (responded) {
            waiting = false;
            tookNanos = clock.nanoTime() - sinceNanos;
        }
    }

    /**
     * Returns how long the last successful ping took, or how long this follower has been trying since, whichever is
     * longer.
     */
    synchronized long waitedNanos() {
        return Math.max(tookNanos, waiting ? clock.nanoTime() - sinceNanos : 0);
    }
}
