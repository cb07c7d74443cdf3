package io.cairn.common.concurrent;

import java.time.Duration;

/**
 * Exponential backoff: the first retry is quick, since most waits are short, and later ones put little load on the
 * other side. Not thread-safe.
 */
public final class Backoff {
    private static final Duration FIRST = Duration.ofMillis(10);

    private final Duration first;
    private final Duration max;
    private long failures;

    /** Creates a backoff whose first delay is 10 ms. */
    public Backoff(Duration max) {
        this(FIRST, max);
    }

    public Backoff(Duration first, Duration max) {
        this.first = first;
        this.max = max;
    }

    /**
     * Returns the delay after this many failures in a row: {@code first} after one, and twice as long after each further
     * failure, up to {@code max}.
     *
     * @param first must be positive
     */
    public static Duration delay(Duration first, Duration max, long failures) {
        Duration delay = first;
        for (long failure = 1; failure < failures && delay.compareTo(max) < 0; failure++) {
            delay = delay.multipliedBy(2);
        }
        return delay.compareTo(max) < 0 ? delay : max;
    }

    /** Counts a failure, and returns the delay before the next attempt. */
    public Duration next() {
        return delay(first, max, ++failures);
    }

    /** Starts again with the first delay. */
    public void reset() {
        failures = 0;
    }
}
