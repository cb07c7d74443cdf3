package io.cairn.consensus.ratis.rpc;

import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.raft.ReplicationState;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Decides whether a follower keeps up with its leader. Like Kafka's in-sync replicas, it measures lag in time and not
 * in entries, so that neither a burst of writes nor an idle cluster makes a healthy follower look behind. The follower
 * is compared with the leader's disk, so it also stays in sync when all disks are equally slow.
 *
 * <p>Indexes are in Ratis' numbering. One thread records, and any thread may call {@link #state}.
 */
final class FollowerLag {
    /**
     * The permitted lag, in election timeouts. It is twice the longest time that a follower waits for its leader, so
     * that one slow sync or pause does not count.
     */
    private static final int ELECTION_TIMEOUTS_MAX = 4;

    private record Sample(long nanos, long leaderIndex, long matchIndex) {}

    private final Clock clock;
    private final long lagMaxNanos;

    /** The samples after {@link #baseline}. There are two for each election timeout, or a few more. */
    private final Deque<Sample> recent = new ArrayDeque<>();

    /** The newest sample that is older than the permitted lag, or the first sample if none is that old yet. */
    private volatile Sample baseline;

    private final Duration electionTimeout;
    private volatile long respondedNanos;
    private volatile boolean hasResponded;

    /**
     * @param lastIndex the leader's last entry, which the follower must acknowledge before it first counts as in sync
     */
    FollowerLag(Clock clock, Duration electionTimeout, long lastIndex) {
        this.clock = clock;
        this.electionTimeout = electionTimeout;
        this.lagMaxNanos = electionTimeout.toNanos() * ELECTION_TIMEOUTS_MAX;
        this.respondedNanos = clock.nanoTime();
        this.baseline = new Sample(respondedNanos, Math.max(0, lastIndex), -1);
    }

    /** Records the progress of the leader and the follower. Call with each heartbeat. */
    void sample(long leaderFlushIndex, long matchIndex) {
        recent.add(new Sample(clock.nanoTime(), Math.max(leaderFlushIndex, baseline.leaderIndex), matchIndex));
        while (isOld(recent.getFirst().nanos)) {
            baseline = recent.removeFirst();
        }
    }

    /** Records a reply from the follower. */
    void responded() {
        respondedNanos = clock.nanoTime();
        hasResponded = true;
    }

    /**
     * Returns the time since the follower's last reply. For a follower that has not replied to this leader, the time
     * starts at two election timeouts. Such a follower counts neither as responsive nor as down for long enough to be
     * replaced.
     */
    Duration silence() {
        Duration since = Duration.ofNanos(clock.nanoTime() - respondedNanos);
        return hasResponded ? since : since.plus(electionTimeout.multipliedBy(2));
    }

    boolean isSilent() {
        return isOld(respondedNanos);
    }

    /** Returns the state of a follower that responds, and needs nothing but entries. */
    ReplicationState state(long matchIndex) {
        Sample then = baseline;
        if (matchIndex >= then.leaderIndex) {
            return ReplicationState.IN_SYNC;
        }
        if (!isOld(then.nanos)) {
            return ReplicationState.UNKNOWN;
        }
        return matchIndex > then.matchIndex ? ReplicationState.LAGGING : ReplicationState.STALLED;
    }

    private boolean isOld(long nanos) {
        return clock.nanoTime() - nanos >= lagMaxNanos;
    }
}
