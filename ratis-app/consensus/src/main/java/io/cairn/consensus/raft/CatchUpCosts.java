package io.cairn.consensus.raft;

import java.time.Duration;

/**
 * Estimates how long a follower would take to catch up from the Raft log or from a snapshot. Thread-safe; never blocks.
 */
public interface CatchUpCosts {
    /** Estimates that never favor a snapshot over the Raft log. */
    CatchUpCosts PREFER_LOG = new CatchUpCosts() {
        @Override
        public Duration replayTime(long entries) {
            return Duration.ZERO;
        }

        @Override
        public Duration installTime() {
            return Duration.ZERO;
        }
    };

    /** Returns the time to append and apply this many of the most recent entries. */
    Duration replayTime(long entries);

    /** Returns the time to fetch and install a current snapshot over a fast link. */
    Duration installTime();
}
