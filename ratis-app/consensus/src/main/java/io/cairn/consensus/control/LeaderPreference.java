package io.cairn.consensus.control;

import io.cairn.consensus.health.ClusterHealth;
import io.cairn.consensus.health.HealthLimits;
import io.cairn.consensus.health.MemberHealth;
import io.cairn.consensus.membership.MemberTable;
import io.cairn.consensus.raft.ReplicationState;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Decides when a healthy leader gives way to a voter with a higher priority. That voter must have been fit to lead for a
 * while, and for longer if this peer has given way often. A voter that keeps failing therefore makes each other peer give
 * way about once in {@link #FORGOTTEN_AFTER_ELECTION_TIMEOUTS}.
 *
 * <p>A decision depends only on the views that this policy has been given. Not thread-safe.
 */
final class LeaderPreference {
    /** The shortest wait. It exceeds the time after which a member that has stopped acknowledging is out of sync. */
    private static final int WAIT_ELECTION_TIMEOUTS = 5;

    /** The recent transfers that do not lengthen the wait, so that a few restarts in a row cost nothing. */
    private static final int TRANSFERS_FREE = 2;

    /** The longest wait is a little longer than it takes to forget a transfer. */
    private static final int DOUBLINGS_MAX = 7;

    /** The recent transfers decrease by one in this time, which is ten minutes by default. */
    private static final int FORGOTTEN_AFTER_ELECTION_TIMEOUTS = 600;

    private final HealthLimits limits;

    /** Since when each preferred voter has been fit to lead, in {@link #term}. */
    private final Map<Long, Long> fitSinceNanos = new HashMap<>();

    private long term;

    /** When all transfers so far will have been forgotten. */
    private long forgottenNanos;

    LeaderPreference(HealthLimits limits) {
        this.limits = limits;
    }

    /** Call on each tick on which this peer leads and nothing else requires a change of leader. */
    Optional<LeaderAction> decide(ClusterHealth health) {
        List<Long> fit =
                preferred(health).filter(id -> obstacle(health, id).isEmpty()).toList();
        fitSinceNanos.keySet().retainAll(health.leaderTerm() == term ? fit : List.of());
        fit.forEach(id -> fitSinceNanos.putIfAbsent(id, health.nanos()));
        term = health.leaderTerm();
        if (fit.isEmpty() || remainingNanos(health, fit.getFirst()) > 0) {
            return Optional.empty();
        }
        fitSinceNanos.clear();
        forgottenNanos = Math.max(forgottenNanos, health.nanos()) + nanos(FORGOTTEN_AFTER_ELECTION_TIMEOUTS);
        return Optional.of(new LeaderAction.Prefer(fit.getFirst(), "it has a higher --leader-priority"));
    }

    /** Returns why the voter with the highest priority does not lead, or an empty string if this peer has that priority. */
    String explain(ClusterHealth health) {
        return preferred(health)
                .findFirst()
                .map(id -> new MemberTable(health.cluster()).label(id) + " has the highest priority, but "
                        + obstacle(health, id).orElseGet(() -> waiting(health, id)))
                .orElse("");
    }

    private String waiting(ClusterHealth health, long voter) {
        return "must stay in sync for another " + (TimeUnit.NANOSECONDS.toSeconds(remainingNanos(health, voter)) + 1)
                + "s" + (doublings(health) > 0 ? ", because it has lost the leadership repeatedly" : "");
    }

    /** Returns the voters with a higher priority than this leader, the highest first. */
    private static Stream<Long> preferred(ClusterHealth health) {
        int own = health.member(health.ownId()).leaderPriority();
        return health.voters(voter -> voter.leaderPriority() > own).stream()
                .sorted(Comparator.comparingInt(id -> -health.member(id).leaderPriority()));
    }

    private long remainingNanos(ClusterHealth health, long voter) {
        long wait = nanos(WAIT_ELECTION_TIMEOUTS) << doublings(health);
        return Math.max(0, fitSinceNanos.getOrDefault(voter, health.nanos()) + wait - health.nanos());
    }

    private int doublings(ClusterHealth health) {
        long recent = Math.ceilDiv(forgottenNanos - health.nanos(), nanos(FORGOTTEN_AFTER_ELECTION_TIMEOUTS));
        return Math.clamp(recent - TRANSFERS_FREE, 0, DOUBLINGS_MAX);
    }

    private long nanos(int electionTimeouts) {
        return limits.electionTimeout().toNanos() * electionTimeouts;
    }

    /** Returns why this voter should not become the leader now, as a clause that follows its name. */
    private Optional<String> obstacle(ClusterHealth health, long id) {
        return health.member(id).problem().or(() -> unfit(health, id)).or(() -> badMoment(health));
    }

    private Optional<String> unfit(ClusterHealth health, long id) {
        MemberHealth voter = health.member(id);
        MemberHealth.Estimate estimate = voter.estimate();
        if (health.isUnderMaintenance(id)) {
            return Optional.of("is under maintenance");
        }
        if (!voter.hasSpace()) {
            return Optional.of("has a nearly full disk");
        }
        if (estimate == null || estimate.response().getCatchingUp()) {
            return Optional.of("has not caught up with this leader yet");
        }
        // An estimate needs a majority without the leader. If there is none anyway, its absence says nothing.
        if (!estimate.response().getCanLead() && health.toleratedFailures() > 0) {
            return Optional.of("does not reach the other voters");
        }
        long slowest = Math.max(
                estimate.response().getEntryNanos(), voter.condition().sync().toNanos());
        return limits.isClearlyBehind(slowest, health.local().workNanos())
                ? Optional.of("would need " + TimeUnit.NANOSECONDS.toMillis(slowest) + " ms for a write")
                : health.spaceProblem(id);
    }

    private static Optional<String> badMoment(ClusterHealth health) {
        if (health.isDataDisputed()) {
            return Optional.of("the members disagree about the data");
        }
        if (!health.ready() || !health.configuration().isStable()) {
            return Optional.of("the leader or the members are changing");
        }
        return health.voters(voter -> voter.replication() == ReplicationState.NEEDS_SNAPSHOT)
                        .isEmpty()
                ? Optional.empty()
                : Optional.of("a change of leader would interrupt the snapshot transfer to another voter");
    }
}
