package io.cairn.consensus.node;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.IdleBackoff;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Reports to an {@link IdleBackoff} whether this peer is idle. A peer is idle when its Raft log has not changed for
 * {@link #IDLE_AFTER}, and it has been healthy all that time. A peer that has lost its leader or has entries to apply
 * is never idle. A step of the wall clock, such as after the machine was suspended, also counts as activity. Never
 * blocks; not thread-safe.
 */
final class IdleDetector {
    /**
     * How long a healthy peer's Raft log must stay unchanged before the peer counts as idle. This is long enough for
     * the background work that follows a write, such as a flush and the comparison of checksums.
     */
    static final Duration IDLE_AFTER = Duration.ofSeconds(10);

    /** The longest time until background tasks resume their usual periods. At 100 MB/s, the Raft log grows by 25 MB in this time. */
    private static final Duration POLL_INTERVAL_MAX = Duration.ofMillis(250);

    private static final int POLLS_PER_ELECTION_TIMEOUT = 4;

    /**
     * The largest change of the wall clock, relative to the monotonic clock, that does not count as a step. Slewing
     * moves a clock far less between two polls.
     */
    private static final long CLOCK_STEP_MILLIS = 1000;

    private final LongSupplier lastIndex;
    private final BooleanSupplier healthy;
    private final IdleBackoff backoff;
    private final Clock clock;
    private long index;
    private long activeNanos;

    /** The wall clock minus the monotonic clock, at the last poll. */
    private long clockOffsetMillis;

    /** @param healthy whether this peer has applied all its entries, and is in contact with its leader or with all its followers */
    IdleDetector(LongSupplier lastIndex, BooleanSupplier healthy, IdleBackoff backoff, Clock clock) {
        this.lastIndex = lastIndex;
        this.healthy = healthy;
        this.backoff = backoff;
        this.clock = clock;
        this.activeNanos = clock.nanoTime();
    }

    static Duration pollInterval(Duration electionTimeout) {
        Duration interval = electionTimeout.dividedBy(POLLS_PER_ELECTION_TIMEOUT);
        return interval.compareTo(POLL_INTERVAL_MAX) < 0 ? interval : POLL_INTERVAL_MAX;
    }

    void poll() {
        long before = index;
        long now = clock.nanoTime();
        index = lastIndex.getAsLong();
        boolean stepped = hasClockStepped(now);
        if (index != before || stepped || !healthy.getAsBoolean()) {
            activeNanos = now;
        }
        backoff.setIdle(now - activeNanos >= IDLE_AFTER.toNanos());
    }

    private boolean hasClockStepped(long nowNanos) {
        long before = clockOffsetMillis;
        clockOffsetMillis = clock.currentTimeMillis() - TimeUnit.NANOSECONDS.toMillis(nowNanos);
        return Math.abs(clockOffsetMillis - before) > CLOCK_STEP_MILLIS;
    }
}
