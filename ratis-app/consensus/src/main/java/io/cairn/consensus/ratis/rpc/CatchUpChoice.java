package io.cairn.consensus.ratis.rpc;

import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.raft.CatchUpCosts;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Decides whether a follower that was down gets a snapshot although the Raft log still has all the entries that it
 * needs. This applies only to a follower that rejoins, or that is behind when a new leader is elected. A follower that
 * is merely slow is excluded, because it serves clients and an install would disturb their pending writes and watches.
 *
 * <p>The estimates do not account for the link, the follower's free space or the state of the snapshot. The snapshot
 * therefore has a deadline, after which the leader falls back to sending the Raft log. The leader also sends the Raft
 * log whenever commits depend on this follower, because a follower acknowledges nothing during a transfer. Confined to
 * the replicator's thread.
 */
final class CatchUpChoice {
    /**
     * The safety factor for the estimates. For example, if an install is estimated at 5 s, a snapshot is chosen only if
     * the replay is estimated at more than 10 s. If the replay is estimated at 12 s, the snapshot is abandoned after 24
     * s.
     */
    private static final int MARGIN = 2;

    private final CatchUpCosts costs;
    private final BooleanSupplier hasQuorumWithoutIt;
    private final Clock clock;

    /** Whether the follower has accepted no entries and was offered no snapshot since it was last unreachable. */
    private boolean returning = true;

    private long deadlineNanos;

    CatchUpChoice(CatchUpCosts costs, BooleanSupplier hasQuorumWithoutIt, Clock clock) {
        this.hasQuorumWithoutIt = hasQuorumWithoutIt;
        this.costs = costs;
        this.clock = clock;
    }

    void unreachable() {
        returning = true;
    }

    /** Records that the follower has accepted entries or installed a snapshot. */
    void progressed() {
        returning = false;
    }

    /**
     * Returns whether to send a snapshot to the follower, which lacks this many committed entries. Returns true at most
     * once each time that the follower rejoins.
     */
    boolean choosesSnapshot(long entries) {
        if (!returning) {
            return false;
        }
        Duration replay = costs.replayTime(entries);
        if (replay.compareTo(costs.installTime().multipliedBy(MARGIN)) <= 0 || !hasQuorumWithoutIt.getAsBoolean()) {
            return false;
        }
        returning = false;
        deadlineNanos = clock.nanoTime() + replay.multipliedBy(MARGIN).toNanos();
        return true;
    }

    /** Returns whether the snapshot that was chosen last is no longer worth waiting for. */
    boolean isAbandoned() {
        return clock.nanoTime() - deadlineNanos >= 0 || !hasQuorumWithoutIt.getAsBoolean();
    }
}
