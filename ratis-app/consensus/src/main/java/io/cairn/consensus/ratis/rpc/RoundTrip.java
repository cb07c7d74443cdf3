package io.cairn.consensus.ratis.rpc;

import io.cairn.consensus.raft.Pipelining;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * The network's round trip to one peer: the shortest that a recent ping or heartbeat took. Load and pauses only ever add to a
 * measurement. One thread records; any may read.
 */
final class RoundTrip {
    /** A measurement counts for one to two of these. Twenty heartbeats include a quick one even on a busy machine. */
    static final Duration PERIOD = Duration.ofSeconds(10);

    private static final long NONE = Long.MAX_VALUE;

    private long periodStartNanos;
    private long shortestInPeriod = NONE;
    private volatile long shortest = NONE;

    void record(long sentNanos, long nowNanos) {
        if (shortest == NONE || nowNanos - periodStartNanos >= PERIOD.toNanos()) {
            periodStartNanos = nowNanos;
            shortest = Math.min(shortestInPeriod, nowNanos - sentNanos);
            shortestInPeriod = NONE;
        }
        shortestInPeriod = Math.min(shortestInPeriod, nowNanos - sentNanos);
        shortest = Math.min(shortest, shortestInPeriod);
    }

    /** Whether a measurement of the current period shows that the peer is nearby. Call on the thread that records. */
    boolean wasNearbyInThisPeriod() {
        return shortestInPeriod != NONE && Pipelining.depth(shortestInPeriod) == 1;
    }

    /** Empty until the peer has responded. */
    OptionalLong nanos() {
        long nanos = shortest;
        return nanos == NONE ? OptionalLong.empty() : OptionalLong.of(nanos);
    }
}
