package io.cairn.common.concurrent;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits a recurring log message, such as the progress of a long operation, to one per interval. For messages that a
 * remote party can cause, use {@link io.cairn.common.WarningThrottle} instead. Thread-safe.
 */
public final class LogInterval {
    /** The usual interval. It shows an operator that a wait continues, and does not flood the log. */
    public static final Duration DEFAULT = Duration.ofSeconds(10);

    private final Clock clock;
    private final long intervalNanos;
    private final AtomicLong dueNanos;

    /** @param initialDelay the time from now until the first message is due */
    public LogInterval(Clock clock, Duration initialDelay, Duration interval) {
        this.clock = clock;
        this.intervalNanos = interval.toNanos();
        this.dueNanos = new AtomicLong(clock.nanoTime() + initialDelay.toNanos());
    }

    /** Returns the default interval with the first message due immediately, as suits a failure. */
    public static LogInterval immediate(Clock clock) {
        return new LogInterval(clock, Duration.ZERO, DEFAULT);
    }

    /**
     * Returns the default interval with the first message due after one interval, so that a short operation logs
     * nothing.
     */
    public static LogInterval delayed(Clock clock) {
        return new LogInterval(clock, DEFAULT, DEFAULT);
    }

    /** Returns true if a message is due, and then starts the next interval. */
    public boolean tryAcquire() {
        long now = clock.nanoTime();
        long due = dueNanos.get();
        return now - due >= 0 && dueNanos.compareAndSet(due, now + intervalNanos);
    }
}
