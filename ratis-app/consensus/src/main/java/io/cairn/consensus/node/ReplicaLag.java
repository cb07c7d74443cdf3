package io.cairn.consensus.node;

import io.cairn.common.concurrent.Clock;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Measures how far this peer is behind the cluster. Uses the highest commit index reported by any peer, because the
 * local commit index never exceeds the local Raft log and so is meaningless during catch-up. Thread-safe.
 */
final class ReplicaLag {
    /**
     * The lag while replication is suspended for a snapshot transfer or for lack of disk space. The actual lag is then
     * unknown.
     */
    static final long UNKNOWN = Long.MAX_VALUE;

    /**
     * The minimum time between two queries of the cluster's commit index. That index changes with every write, but is
     * too expensive to query that often.
     */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

    private final LongSupplier clusterCommit;
    private final LongSupplier applied;
    private final BooleanSupplier installing;
    private final Clock clock;
    private volatile long committed;
    private volatile long nextPoll;

    /**
     * @param clusterCommit highest index known to be committed on any peer
     * @param applied last index applied locally
     * @param installing whether replication is suspended for a snapshot transfer or for lack of disk space
     */
    ReplicaLag(LongSupplier clusterCommit, LongSupplier applied, BooleanSupplier installing, Clock clock) {
        this.clock = clock;
        this.nextPoll = clock.nanoTime();
        this.clusterCommit = clusterCommit;
        this.applied = applied;
        this.installing = installing;
    }

    /** Returns the number of entries committed but not yet applied locally, or {@link #UNKNOWN}. */
    long entries() {
        if (installing.getAsBoolean()) {
            return UNKNOWN;
        }
        long now = clock.nanoTime();
        if (now - nextPoll >= 0) {
            nextPoll = now + POLL_INTERVAL.toNanos();
            committed = clusterCommit.getAsLong();
        }
        return Math.max(0, committed - applied.getAsLong());
    }
}
