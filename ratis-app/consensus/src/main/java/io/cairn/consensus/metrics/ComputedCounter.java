package io.cairn.consensus.metrics;

import com.codahale.metrics.Counter;
import java.util.function.LongSupplier;

/** A counter whose count is kept elsewhere. It keeps its last value once that source has closed. Thread-safe. */
public final class ComputedCounter extends Counter {
    private final LongSupplier count;
    private volatile long last;

    public ComputedCounter(LongSupplier count) {
        this.count = count;
    }

    @Override
    public long getCount() {
        try {
            long now = count.getAsLong();
            last = now;
            return now;
        } catch (IllegalStateException closed) {
            return last;
        }
    }
}
