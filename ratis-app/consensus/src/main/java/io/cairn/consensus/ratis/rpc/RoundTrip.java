package io.cairn.consensus.ratis.rpc;

import io.cairn.consensus.raft.Pipelining;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * The network round-trip time to one peer. It is the minimum of the recent pings and heartbeats, because load and
 * pauses can only increase a measurement. One thread records, and any thread may read.
 */
final class RoundTrip {
    /**
     * The length of one period of measurements. A measurement counts during its own period and the next. Twenty
     * heartbeats include a quick one even on a busy machine.
     */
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

    /**
     * Returns whether a measurement of the current period shows that the peer is nearby. Call on the thread that
     * records.
     */
    boolean wasNearbyInThisPeriod() {
        return shortestInPeriod != NONE && Pipelining.depth(shortestInPeriod) == 1;
    }

    /** Returns the round-trip time in nanoseconds, which is empty until the peer has responded. */
    OptionalLong nanos() {
        long nanos = shortest;
        return nanos == NONE ? OptionalLong.empty() : OptionalLong.of(nanos);
    }
}
