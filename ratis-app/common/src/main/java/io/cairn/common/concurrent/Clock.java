package io.cairn.common.concurrent;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** A source of time. Thread-safe. */
public interface Clock {
    /** The clocks of the operating system. */
    Clock SYSTEM = new Clock() {
        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public long currentTimeMillis() {
            return System.currentTimeMillis();
        }
    };

    /** Returns monotonic nanoseconds since an arbitrary origin. The value may overflow, so compare by subtracting. */
    long nanoTime();

    /** Returns wall-clock milliseconds since the epoch. May jump in either direction. */
    long currentTimeMillis();

    /** Blocks until this much time has passed on this clock. */
    default void sleep(Duration time) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(time.toNanos());
    }
}
