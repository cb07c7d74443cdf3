package io.cairn.consensus.leadership;

import java.time.Duration;

/**
 * The thresholds at which {@link LeaderWatchdog} considers a leader too slow, and transfers leadership. All times are
 * derived from the election timeout, because that setting expresses how much delay the operator tolerates. The values
 * given here are for the default of one second.
 */
public record LeadershipLimits(Duration electionTimeout) {
    /**
     * The factor by which a leader must be slower than the other peers to count as slow. For example, if the others
     * would need 100 ms for an entry, the leader is slow if it needs more than 400 ms. Even a leader that is as fast as
     * the others takes up to twice as long, because an entry may have to wait for the sync of the previous entry.
     */
    private static final int SLOWDOWN_MIN = 4;

    /**
     * Returns the interval between checks (100 ms), which is precise enough for delays of {@link #delayMin} or more.
     */
    Duration pollInterval() {
        return electionTimeout.dividedBy(10);
    }

    /**
     * Returns the shortest delay that counts (250 ms). For a shorter delay, a leadership transfer would cost clients
     * more time than it saves.
     */
    Duration delayMin() {
        return electionTimeout.dividedBy(4);
    }

    /**
     * Returns how long a leader may be behind in total (1.5 s). One slow sync or garbage collection therefore does not
     * cause a transfer.
     */
    Duration patience() {
        return electionTimeout.multipliedBy(3).dividedBy(2);
    }

    /** Returns the silence after which a follower has missed a heartbeat (750 ms). */
    Duration heartbeatOverdue() {
        return electionTimeout.multipliedBy(3).dividedBy(4);
    }

    /**
     * Returns the silence after which a voter counts as lost (2 s). A follower is sent four heartbeats in this time.
     */
    Duration silenceMax() {
        return electionTimeout.multipliedBy(2);
    }

    /**
     * Returns the wait after which work counts as stuck rather than slow (4 s). A measurement of this age is out of
     * date.
     */
    Duration stall() {
        return electionTimeout.multipliedBy(4);
    }

    /** Returns whether work has waited clearly longer for the leader than the other peers would need for it. */
    public boolean isClearlyBehind(long waitedNanos, long othersNanos) {
        return waitedNanos >= delayMin().toNanos() && waitedNanos / SLOWDOWN_MIN > othersNanos;
    }
}
