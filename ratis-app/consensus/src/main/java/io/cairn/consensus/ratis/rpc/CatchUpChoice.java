package io.cairn.consensus.ratis.rpc;

import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.raft.CatchUpCosts;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Decides whether a follower that was away gets a snapshot although the Raft log still has all that it needs. Only a follower that
 * returns, or that a new leader finds behind, is considered: one that is merely slow has clients, whose pending writes and watches an install would disturb.
 *
 * <p>The estimates know nothing of the link, the follower's free space or the state of the snapshot. So the snapshot has a deadline,
 * after which the follower gets the Raft log after all. It also gets the Raft log whenever commits depend on it, since it
 * acknowledges nothing during a transfer. Confined to the replicator's thread.
 */
final class CatchUpChoice {
    /** The replay must take this many times as long as the install, and the install may take this many times as long as the replay. */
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

    /** Whether to send a snapshot to the follower, which lacks this many committed entries. True at most once for each return. */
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

    /** Whether the snapshot that was chosen last is no longer worth waiting for. */
    boolean isAbandoned() {
        return clock.nanoTime() - deadlineNanos >= 0 || !hasQuorumWithoutIt.getAsBoolean();
    }
}
