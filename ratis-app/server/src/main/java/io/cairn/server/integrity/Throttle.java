package io.cairn.server.integrity;

import io.cairn.common.concurrent.Clock;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.function.LongConsumer;

/**
 * Slows a reader down by pausing it between slices of work. A byte rate limit alone is not enough, because small rows
 * saturate a core far below that rate. Single-threaded, except {@link #bytes}.
 */
final class Throttle implements LongConsumer {
    /** The maximum read rate, which is a quarter of the throughput of a small cloud disk. */
    static final long BYTES_PER_SECOND_MAX = 32 << 20;

    /** The ratio of pause time to work time, which leaves nine tenths of a core to clients. */
    static final int REST_PER_WORK = 9;

    /**
     * The length of a slice of work: about as long as a write takes, so that a write that waits for the core is not
     * delayed much.
     */
    private static final long SLICE_NANOS = Duration.ofMillis(1).toNanos();

    /**
     * The longest pause that {@link #REST_PER_WORK} can cause. On a busy machine, a slice consists mostly of waiting
     * for a core, and pausing nine times as long would starve the check.
     */
    private static final long REST_NANOS_MAX = Duration.ofMillis(20).toNanos();

    /** The longest single sleep. A longer pause is split, so that the guard can cancel the work in between. */
    private static final long SLEEP_NANOS_MAX = Duration.ofMillis(50).toNanos();

    private static final double NANOS_PER_BYTE = (double) Duration.ofSeconds(1).toNanos() / BYTES_PER_SECOND_MAX;

    private final Clock clock;
    private final Runnable guard;
    private volatile long bytes;
    private long sliceBytes;
    private long sliceBegan;

    /**
     * Creates a throttle.
     *
     * @param guard a callback that runs between slices, and throws an exception to cancel the work
     */
    Throttle(Clock clock, Runnable guard) {
        this.clock = clock;
        this.guard = guard;
        this.sliceBegan = clock.nanoTime();
    }

    @Override
    public void accept(long read) {
        sliceBytes += read;
        long worked = clock.nanoTime() - sliceBegan;
        if (worked >= SLICE_NANOS) {
            bytes = bytes() + sliceBytes;
            long forRate = (long) (sliceBytes * NANOS_PER_BYTE) - worked;
            rest(Math.max(forRate, Math.min(REST_PER_WORK * worked, REST_NANOS_MAX)));
            sliceBytes = 0;
            sliceBegan = clock.nanoTime();
        }
    }

    private void rest(long nanos) {
        long end = clock.nanoTime() + nanos;
        try {
            for (long left = nanos; left > 0; left = end - clock.nanoTime()) {
                guard.run();
                clock.sleep(Duration.ofNanos(Math.min(left, SLEEP_NANOS_MAX)));
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new CancellationException("it was interrupted");
        }
    }

    /** Returns the number of bytes read so far. */
    long bytes() {
        return bytes;
    }
}
