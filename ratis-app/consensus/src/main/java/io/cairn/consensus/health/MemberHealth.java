package io.cairn.consensus.health;

import io.cairn.consensus.raft.ReplicationState;
import io.cairn.protocol.EstimateResponse;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What the leader knows of one member, which may be the leader itself.
 *
 * @param matchIndex the last entry that the member is known to have on disk
 * @param sinceResponseNanos the time since the member last responded; at least two election timeouts if it has never responded to this leader
 * @param silenceNanos how long the member has not responded while this peer was running as the leader
 * @param hasSpace see {@link LocalSignals#hasSpace}
 * @param estimate the member's latest estimate; null if there is none, or it is out of date
 */
public record MemberHealth(
        ReplicationState replication,
        long matchIndex,
        long sinceResponseNanos,
        long silenceNanos,
        boolean hasSpace,
        Condition condition,
        @Nullable Estimate estimate) {
    /** A member of which nothing is known. */
    static final MemberHealth UNKNOWN =
            new MemberHealth(ReplicationState.UNKNOWN, 0, Long.MAX_VALUE, 0, true, Condition.UNKNOWN, null);

    /**
     * A voter's estimate of how fast it could do the leader's work.
     *
     * @param coversEntries whether it applies to the entries in flight. It does not if it was made for an idle leader
     *     or for much smaller entries
     */
    public record Estimate(EstimateResponse response, boolean coversEntries) {}

    /**
     * Returns why the cluster cannot rely on this member, as a clause that follows its name; empty if it can. This is
     * the one definition that membership changes, leadership transfers and the failure tolerance share.
     */
    public Optional<String> problem() {
        return Optional.ofNullable(
                switch (replication) {
                    case IN_SYNC -> ownProblem();
                    case LAGGING -> "lags behind the leader";
                    case STALLED ->
                        condition.diskStalled()
                                ? "has a disk that does not respond"
                                : "answers heartbeats without acknowledging entries";
                    case NEEDS_SNAPSHOT -> "has yet to receive a snapshot";
                    case NO_SPACE -> "has no disk space for entries";
                    case UNREACHABLE -> "does not respond";
                    case UNKNOWN -> "has not caught up with this leader yet";
                });
    }

    private @Nullable String ownProblem() {
        if (condition.stopping()) {
            return "is shutting down";
        }
        if (condition.blocked()) {
            return "has stopped serving requests";
        }
        return condition.applyStalled() ? "has stopped applying entries" : null;
    }

    /** Returns whether the member is known to have responded within this time. */
    public boolean hasResponded(Duration within) {
        return sinceResponseNanos < within.toNanos();
    }

    /** Returns whether the member is known to have been silent for this long, which a pause of the leader does not show. */
    public boolean isSilentFor(Duration time) {
        return silenceNanos >= time.toNanos();
    }

    public int leaderPriority() {
        return condition.placement().leaderPriority();
    }

    public boolean isAvailable() {
        return problem().isEmpty();
    }

    /** Returns whether the member is unreachable or stuck. A member that is only slow, or out of space, is not down. */
    public boolean isDown() {
        return replication == ReplicationState.UNREACHABLE
                || condition.diskStalled()
                || condition.applyStalled()
                || condition.blocked();
    }

    MemberHealth with(ReplicationState state) {
        return new MemberHealth(state, matchIndex, sinceResponseNanos, silenceNanos, hasSpace, condition, estimate);
    }
}
