package io.cairn.common.concurrent;

import java.time.Duration;

/**
 * Exponential backoff: the first retry is quick, since most waits are short, and later ones put little load on the
 * other side. Not thread-safe.
 */
public final class Backoff {
    private static final Duration FIRST = Duration.ofMillis(10);

    private final Duration max;
    private Duration next = FIRST;

    /** @param max the longest delay; at least 10 ms */
    public Backoff(Duration max) {
        this.max = max;
    }

    /**
     * Returns the delay before the next attempt: 10 ms at first, and then twice the previous delay, up to the maximum.
     */
    public Duration next() {
        Duration delay = next;
        Duration doubled = delay.multipliedBy(2);
        next = doubled.compareTo(max) < 0 ? doubled : max;
        return delay;
    }
}
