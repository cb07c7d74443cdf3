package io.cairn.consensus.health;

import java.time.Duration;

/**
 * Measures how long one index takes to catch up with another, for example the applied index with the commit index. It
 * is only given the two indexes, so it adds no cost to the measured thread and keeps working if that thread hangs. The
 * results are as of the last update, and too low by up to two intervals between updates. Not thread-safe.
 */
final class IndexDelay {
    private static final long NONE = 0;

    private long nowNanos;
    private long lastDone;

    /** The entry that is being tracked, and since when. */
    private long index = NONE;

    private long sinceNanos;

    /** The last time at which any entry completed, or none was waiting. */
    private long progressNanos;

    /** How long the last tracked entry took, and when it completed. */
    private long tookNanos;

    private long completedNanos;

    void update(long nanos, long offered, long done) {
        // The entry is also gone if a new leader has truncated the log.
        if (index == NONE ? done != lastDone : done >= Math.min(index, offered)) {
            tookNanos = pendingNanos();
            completedNanos = nanos;
            index = NONE;
        }
        if (index == NONE || done != lastDone) {
            progressNanos = nanos;
        }
        if (index == NONE && offered > done) {
            index = offered;
            sinceNanos = nanos;
        }
        lastDone = done;
        nowNanos = nanos;
    }

    /** Returns how long the tracked entry has waited; 0 if there is none. */
    long pendingNanos() {
        return index == NONE ? 0 : nowNanos - sinceNanos;
    }

    /** Returns how long entries have waited without any of them completing; 0 if none is waiting. */
    long stalledNanos() {
        return nowNanos - progressNanos;
    }

    /** Returns how long ago an entry last completed. */
    long sinceCompletionNanos() {
        return nowNanos - completedNanos;
    }

    /** Returns the longer of the current wait and the previous wait, if that ended within the given time. */
    long recentNanos(Duration within) {
        return Math.max(pendingNanos(), sinceCompletionNanos() < within.toNanos() ? tookNanos : 0);
    }
}
