package io.cairn.consensus.read;

import io.cairn.common.concurrent.Clock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The latest time at which the state that readers see (the view) is known to have been up to date. Once the view
 * reaches a read index, it counts as up to date as of the time at which that index was requested, not the time at which
 * the response arrived. Uses the monotonic clock. Thread-safe.
 */
final class Freshness {
    private static final long NEVER = -1;

    private final Clock clock;

    /** The origin of all timestamps, so that they can be compared numerically. */
    private final long start;

    private final AtomicLong known = new AtomicLong(NEVER);

    Freshness(Clock clock) {
        this.clock = clock;
        this.start = clock.nanoTime();
    }

    /** Returns a timestamp for {@link #proved}. Take it before sending the request to the leader. */
    long now() {
        return clock.nanoTime() - start;
    }

    /** Records that the view has reached the read index requested at the given time. */
    void proved(long requested) {
        known.accumulateAndGet(requested, Math::max);
    }

    /**
     * Returns the latest timestamp at which the view is known to have been up to date. To bound a view's age, call this
     * before taking the view.
     */
    long proof() {
        return known.get();
    }

    /** Returns the time since a result of {@link #proof}, or null if the view was not yet known to be up to date. */
    @Nullable
    Duration age(long proof) {
        return proof == NEVER ? null : Duration.ofNanos(now() - proof);
    }

    boolean isWithin(long proof, Duration atMost) {
        Duration age = age(proof);
        return age != null && age.compareTo(atMost) <= 0;
    }
}
