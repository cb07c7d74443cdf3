package io.cairn.log.metrics;

import io.cairn.common.concurrent.Clock;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The rates of a Dropwizard meter, per second, derived from a count when they are read. Events are taken to be spread
 * evenly between two reads. Thread-safe.
 */
final class MovingRates {
    private static final double NANOS_PER_SECOND = 1e9;

    /** As in Dropwizard, the moving averages change at most this often, and are 0 until then. */
    private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(5);

    enum Window {
        ONE_MINUTE(60),
        FIVE_MINUTES(300),
        FIFTEEN_MINUTES(900);

        private final int seconds;

        Window(int seconds) {
            this.seconds = seconds;
        }
    }

    private final LongSupplier count;
    private final Clock clock;
    private final long startNanos;
    private final double[] averages = new double[Window.values().length];
    private long tickNanos;
    private long tickCount;

    MovingRates(LongSupplier count, Clock clock) {
        this.count = count;
        this.clock = clock;
        this.startNanos = clock.nanoTime();
        this.tickNanos = startNanos;
    }

    double mean() {
        return count.getAsLong() * NANOS_PER_SECOND / Math.max(1, clock.nanoTime() - startNanos);
    }

    synchronized double over(Window window) {
        long now = clock.nanoTime();
        if (now - tickNanos >= TICK_NANOS) {
            tick(now, count.getAsLong());
        }
        return averages[window.ordinal()];
    }

    private void tick(long now, long total) {
        double seconds = (now - tickNanos) / NANOS_PER_SECOND;
        double rate = (total - tickCount) / seconds;
        for (Window window : Window.values()) {
            double kept = tickNanos == startNanos ? 0 : Math.exp(-seconds / window.seconds);
            averages[window.ordinal()] = kept * averages[window.ordinal()] + (1 - kept) * rate;
        }
        tickNanos = now;
        tickCount = total;
    }
}
