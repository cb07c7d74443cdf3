package io.cairn.common.concurrent;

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

    /** Monotonic nanoseconds since an arbitrary origin. The value may overflow, so compare by subtracting. */
    long nanoTime();

    /** Wall-clock milliseconds since the epoch. May jump in either direction. */
    long currentTimeMillis();
}
