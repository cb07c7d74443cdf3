package io.cairn.server.etcd.watch;

import io.cairn.common.concurrent.Clock;
import java.time.Duration;
import java.util.Comparator;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/** Schedules each stream's progress notifications. Pump thread only. */
final class ProgressTimer {
    private final Duration every;
    private final Clock clock;
    private final long origin;
    private final TreeSet<WatchStream> due = new TreeSet<>(
            Comparator.<WatchStream>comparingLong(WatchStream::progressDue).thenComparingLong(WatchStream::number));

    ProgressTimer(Duration every, Clock clock) {
        this.every = every;
        this.clock = clock;
        this.origin = clock.nanoTime();
    }

    /**
     * Returns the nanoseconds since this timer was created. Unlike raw {@code nanoTime} values, these times do not
     * overflow, so they can be sorted.
     */
    private long now() {
        return clock.nanoTime() - origin;
    }

    /** Begins a stream's interval, if it has none. */
    void add(WatchStream stream) {
        if (!due.contains(stream)) {
            arm(stream, now());
        }
    }

    private void arm(WatchStream stream, long now) {
        double spread =
                1 + WatchLimits.PROGRESS_JITTER * ThreadLocalRandom.current().nextDouble();
        stream.progressDue(now + (long) (every.toNanos() * spread));
        due.add(stream);
    }

    void remove(WatchStream stream) {
        due.remove(stream);
    }

    /** Reports every stream whose interval has elapsed, and starts its next interval. */
    void tick(Consumer<WatchStream> expired) {
        long now = now();
        while (!due.isEmpty() && due.first().progressDue() - now <= 0) {
            WatchStream stream = due.pollFirst();
            if (!stream.isClosed()) {
                arm(stream, now);
                expired.accept(stream);
            }
        }
    }

    long nanosToNext() {
        return due.isEmpty() ? Long.MAX_VALUE : Math.max(0, due.first().progressDue() - now());
    }
}
