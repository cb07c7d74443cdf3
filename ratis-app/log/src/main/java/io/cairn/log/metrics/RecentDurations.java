package io.cairn.log.metrics;

import com.codahale.metrics.Snapshot;
import com.codahale.metrics.WeightedSnapshot;
import com.codahale.metrics.WeightedSnapshot.WeightedSample;
import io.cairn.common.concurrent.Clock;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * The distribution of durations from 128 ns to 4 minutes, to within 7%. Like Dropwizard's default reservoir, it favors
 * the last minute and forgets after about five. A duration starts to age when a reader first sees it. Thread-safe.
 */
final class RecentDurations {
    private static final long MIN_NANOS = 1L << 7;
    private static final long MAX_NANOS = 1L << 38;

    /** A slot is a float's exponent and the first three of its 23 fraction bits: eight slots per power of two. */
    private static final int DROPPED_BITS = 20;

    private static final int FIRST_SLOT = slot(MIN_NANOS);

    /** That of Dropwizard's default reservoir: 0.015 per second. */
    private static final double DECAY_PER_NANO = 0.015e-9;

    /** What is left of one duration after five minutes. */
    private static final double WEIGHT_MIN = 0.01;

    private final AtomicLongArray unread = new AtomicLongArray(slot(MAX_NANOS) - FIRST_SLOT + 1);
    private final Map<Long, Double> weights = new HashMap<>();
    private final Clock clock;
    private long readNanos;

    RecentDurations(Clock clock) {
        this.clock = clock;
        this.readNanos = clock.nanoTime();
    }

    private static int slot(long nanos) {
        return Float.floatToRawIntBits((float) nanos) >> DROPPED_BITS;
    }

    private static long middle(int slot) {
        return (long) Float.intBitsToFloat(slot << DROPPED_BITS | 1 << (DROPPED_BITS - 1));
    }

    void add(long nanos) {
        unread.incrementAndGet(slot(Math.min(Math.max(nanos, MIN_NANOS), MAX_NANOS)) - FIRST_SLOT);
    }

    synchronized Snapshot snapshot() {
        long now = clock.nanoTime();
        double decay = Math.exp(-DECAY_PER_NANO * (now - readNanos));
        readNanos = now;
        weights.replaceAll((nanos, weight) -> weight * decay);
        weights.values().removeIf(weight -> weight < WEIGHT_MIN);
        for (int i = 0; i < unread.length(); i++) {
            if (unread.get(i) > 0) {
                weights.merge(middle(FIRST_SLOT + i), (double) unread.getAndSet(i, 0), Double::sum);
            }
        }
        return new WeightedSnapshot(weights.entrySet().stream()
                .map(slot -> new WeightedSample(slot.getKey(), slot.getValue()))
                .toList());
    }
}
