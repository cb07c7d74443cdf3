package io.cairn.consensus.leadership;

import io.cairn.common.concurrent.Clock;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Measures how long one Raft log index takes to catch up with another, for example the applied index with the commit
 * index. It follows one entry at a time and only reads the two indices, so it costs the thread that does the work nothing
 * and cannot hang with it. The results are too low by up to two intervals between polls. Thread-safe.
 */
final class IndexDelay {
    private static final long NONE = 0;

    private final LongSupplier offered;
    private final LongSupplier done;
    private final Clock clock;

    /** The entry that is being followed, and since when. */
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

    /** Returns whether work was completed since the last poll: the entry that it followed, or else any entry. */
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

    /** Forgets the entry that is being followed. */
    synchronized void reset() {
        index = NONE;
        pendingNanos = 0;
    }

    /** How long the entry that is being followed had waited at the last poll; 0 if there is none. */
    synchronized long pendingNanos() {
        return pendingNanos;
    }

    /** The longer of the current wait and the previous one, unless the previous one ended longer ago than this. */
    synchronized long recentNanos(Duration within) {
        boolean recent = clock.nanoTime() - completedNanos < within.toNanos();
        return Math.max(pendingNanos, recent ? tookNanos : 0);
    }
}
