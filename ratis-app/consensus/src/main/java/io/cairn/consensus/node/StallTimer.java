package io.cairn.consensus.node;

import io.cairn.common.concurrent.Clock;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long a thread that works through the Raft log has had entries to process without finishing one. It only
 * reads two indices, so it adds no cost to that thread and keeps working if the thread hangs. One thread polls, and any
 * thread may read.
 */
final class StallTimer {
    /** The interval between polls. It is precise enough, since stalls matter only once they last seconds. */
    static final Duration POLL_INTERVAL = Duration.ofMillis(250);

    private record Wait(long done, long sinceNanos) {}

    private final LongSupplier done;
    private final LongSupplier available;
    private final Clock clock;
    private volatile @Nullable Wait wait;

    /**
     * @param done the last index that the thread has processed
     * @param available the last index that it could process
     */
    StallTimer(LongSupplier done, LongSupplier available, Clock clock) {
        this.done = done;
        this.available = available;
        this.clock = clock;
    }

    void poll() {
        long index = done.getAsLong();
        Wait before = wait;
        if (index >= available.getAsLong()) {
            wait = null;
        } else if (before == null || before.done != index) {
            wait = new Wait(index, clock.nanoTime());
        }
    }

    /** Returns how long the thread has made no progress; zero while it has nothing to do. */
    Duration stalledFor() {
        Wait current = wait;
        return current == null ? Duration.ZERO : Duration.ofNanos(clock.nanoTime() - current.sinceNanos);
    }
}
