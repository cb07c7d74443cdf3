package io.cairn.common.concurrent;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;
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

        @Override
        public OptionalLong uptimeMillis() {
            try {
                String seconds = Files.readString(Path.of("/proc/uptime")).split(" ", 2)[0];
                return OptionalLong.of((long) (1000 * Double.parseDouble(seconds)));
            } catch (IOException | NumberFormatException unknown) {
                return OptionalLong.empty();
            }
        }
    };

    /** Returns monotonic nanoseconds since an arbitrary origin. The value may overflow, so compare by subtracting. */
    long nanoTime();

    /** Returns wall-clock milliseconds since the epoch. May jump in either direction. */
    long currentTimeMillis();

    /** Returns the time since the host has booted, if it is known. Unlike {@link #nanoTime}, it includes suspensions. */
    default OptionalLong uptimeMillis() {
        return OptionalLong.empty();
    }

    /** Blocks until this much time has passed on this clock. */
    default void sleep(Duration time) throws InterruptedException {
        TimeUnit.NANOSECONDS.sleep(time.toNanos());
    }
}
