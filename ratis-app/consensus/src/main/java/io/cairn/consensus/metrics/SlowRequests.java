package io.cairn.consensus.metrics;

import io.cairn.common.concurrent.Clock;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs what slow requests waited for. Thread-safe; no overhead unless a request is slow. */
public final class SlowRequests {
    private static final Logger LOG = LoggerFactory.getLogger(SlowRequests.class);

    /** The minimum time between two log lines, so that logging does not add to a general slowdown. */
    private static final long LINE_INTERVAL_NANOS = Duration.ofSeconds(1).toNanos();

    private final long thresholdNanos;
    private final Consumer<String> lines;
    private final AtomicLong nextLine;
    private final Clock clock;
    private final AtomicLong suppressed = new AtomicLong();

    /** @param threshold the latency at which a request counts as slow */
    public SlowRequests(Duration threshold, Clock clock) {
        this(threshold, clock, LOG::info);
    }

    /** @param lines receives the log lines */
    public SlowRequests(Duration threshold, Clock clock, Consumer<String> lines) {
        this.thresholdNanos = threshold.toNanos();
        this.lines = lines;
        this.clock = clock;
        this.nextLine = new AtomicLong(clock.nanoTime());
    }

    /**
     * @param nanos the latency of a request, or the maximum of several
     * @param details evaluated only if a line is logged
     */
    public void took(long nanos, Supplier<String> details) {
        if (nanos < thresholdNanos) {
            return;
        }
        long now = clock.nanoTime();
        long next = nextLine.get();
        if (now - next < 0 || !nextLine.compareAndSet(next, now + LINE_INTERVAL_NANOS)) {
            suppressed.incrementAndGet();
            return;
        }
        long others = suppressed.getAndSet(0);
        lines.accept("slow: " + details.get() + (others == 0 ? "" : "; " + others + " similar lines suppressed"));
    }

    /** Formats a count for a log line: 1 write, 2 writes. */
    public static String count(int number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    /** Formats a duration for a log line. */
    public static String millis(long nanos) {
        return nanos / 1_000_000 + " ms";
    }
}
