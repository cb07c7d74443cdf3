package io.cairn.consensus.leadership;

import java.time.Duration;

/**
 * When a leader counts as clearly behind. All times are derived from the election timeout, which is how an operator
 * states what delay is tolerable; the examples are for the default of one second.
 */
record LeadershipLimits(Duration electionTimeout) {
    /**
     * How many times longer than the others a leader must take. Between equal peers it takes up to twice as long, because
     * an entry may have to wait for the sync of the previous one.
     */
    private static final int SLOWDOWN_MIN = 4;

    /** 100 ms, which is precise enough for delays that matter from {@link #delayMin} on. */
    Duration pollInterval() {
        return electionTimeout.dividedBy(10);
    }

    /** 250 ms. A shorter delay never counts, since moving leadership would cost clients more than it saves them. */
    Duration delayMin() {
        return electionTimeout.dividedBy(4);
    }

    /** 1.5 s: how long a leader may be behind in total, so that one slow sync or garbage collection does not count. */
    Duration patience() {
        return electionTimeout.multipliedBy(3).dividedBy(2);
    }

    /** 750 ms. A follower that has been silent for this long has missed a heartbeat. */
    Duration heartbeatOverdue() {
        return electionTimeout.multipliedBy(3).dividedBy(4);
    }

    /** 2 s, in which a follower is sent four heartbeats. */
    Duration silenceMax() {
        return electionTimeout.multipliedBy(2);
    }

    /** 4 s. Work that has waited this long is stuck and not merely slow, and a measurement this old is out of date. */
    Duration stall() {
        return electionTimeout.multipliedBy(4);
    }

    /** Whether work that has waited this long for the leader is clearly later than the other peers would have it. */
    boolean isClearlyBehind(long waitedNanos, long othersNanos) {
        return waitedNanos >= delayMin().toNanos() && waitedNanos / SLOWDOWN_MIN > othersNanos;
    }
}
