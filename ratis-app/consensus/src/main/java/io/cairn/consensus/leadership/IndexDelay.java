package io.cairn.consensus.leadership;

import io.cairn.common.concurrent.Clock;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Measures how long one Raft log index takes to catch up with another, for example the applied index with the commit
 * index. It tracks one entry at a time and only reads the two indices, so it adds no cost to the measured thread and
 * keeps working if that thread hangs. The results are too low by up to two intervals between polls. Thread-safe.
 */
final class IndexDelay {
    private static final long NONE = 0;

    private final LongSupplier offered;
    private final LongSupplier done;
    private final Clock clock;

    /** The entry that is being tracked, and since when. */
    private long index = NONE;

    private long sinceNanos;
    private long pendingNanos;
    private long lastDone;

    /** How long the last completed entry took, and when it completed. */
    private long tookNanos;

    private long completedNanos;

    IndexDelay(LongSupplier offered, LongSupplier done, Clock clock) {
        this.offered = offered;
        this.done = done;
        this.clock = clock;
        this.completedNanos = clock.nanoTime();
    }

    /**
     * Reads both indices, and returns whether there was progress since the last poll. If an entry is being tracked,
     * progress means that this entry has completed. Otherwise it means that any entry has completed.
     */
    synchronized boolean poll() {
        long now = clock.nanoTime();
        long reached = done.getAsLong();
        long available = offered.getAsLong();
        // The entry is also gone if a new leader has truncated the log.
        boolean completed = index == NONE ? reached != lastDone : reached >= Math.min(index, available);
        lastDone = reached;
        if (completed) {
            tookNanos = pendingNanos;
            completedNanos = now;
            index = NONE;
        }
        if (index == NONE && available > reached) {
            index = available;
            sinceNanos = now;
        }
        pendingNanos = index == NONE ? 0 : now - sinceNanos;
        return completed;
    }

    /** Stops tracking the current entry. */
    synchronized void reset() {
        index = NONE;
        pendingNanos = 0;
    }

    /** Returns how long the tracked entry had waited at the last poll; 0 if there is none. */
    synchronized long pendingNanos() {
        return pendingNanos;
    }

    /**
     * Returns the longer of the current wait and the previous wait. The previous wait counts only if it ended within
     * the given time.
     */
    synchronized long recentNanos(Duration within) {
        boolean recent = clock.nanoTime() - completedNanos < within.toNanos();
        return Math.max(pendingNanos, recent ? tookNanos : 0);
    }
}
