package io.cairn.consensus.control;

import io.cairn.consensus.health.ClusterHealth;
import io.cairn.consensus.health.HealthLimits;
import io.cairn.consensus.health.LocalHealth;
import io.cairn.consensus.health.MemberHealth;
import io.cairn.protocol.EstimateResponse;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides whether a leader may stay. It needs recent progress, or proof that no majority could do better without it.
 *
 * <p>The leader knows only how long work waits for it. The followers estimate how long the same work would take among
 * themselves. The cause therefore does not matter. It may be a hung or slow disk, a stuck thread, a slow link, or a
 * firewall. If all peers are equally slow, the estimates are slow too, and the leader stays.
 *
 * <p>A decision depends only on the views that this policy has been given. Not thread-safe.
 */
final class LeaderPolicy {
    /**
     * Each time this peer transfers leadership, it doubles how long it may be behind as the leader, up to this many
     * times. This backoff is needed because repeated transfers do not help if the load moves to each new leader.
     */
    private static final int DOUBLINGS_MAX = 6;

    /** The backoff is reset after this many election timeouts without a transfer, several times the longest backoff. */
    private static final int BACKOFF_RESET_ELECTION_TIMEOUTS = 600;

    /**
     * While no work completes, {@link #behindNanos} decreases at its usual rate divided by this value. A few slow writes
     * in a row therefore add up, but occasional delays over a quiet day do not.
     */
    private static final int IDLE_RECOVERY_DIVISOR = 20;

    /** The minimum time between two transfers for lack of disk space, because clients wait during each attempt. */
    private static final Duration YIELD_INTERVAL = Duration.ofSeconds(10);

    private final HealthLimits limits;
    private final LeaderPreference preference;
    private ClusterHealth previous;

    /** The accumulated time for which this leader has been behind. It decreases while work completes in time. */
    private long behindNanos;

    private boolean wasBehind;
    private int doublings;

    /** The last term in which this peer began a transfer because it was behind, and when. */
    private long transferTerm;

    private long transferNanos;

    /** The last term that this peer has given up, and when it last tried to step down. */
    private long resignedTerm;

    private long resignedNanos;
    private long nextYieldNanos;

    LeaderPolicy(HealthLimits limits, ClusterHealth first) {
        this.limits = limits;
        this.preference = new LeaderPreference(limits);
        this.previous = first;
    }

    /** Returns the lowest term that this peer has not given up. */
    long firstTerm() {
        return resignedTerm + 1;
    }

    /** Returns whether this leader was slower than a majority at the last decision. */
    boolean isBehind() {
        return wasBehind;
    }

    /** See {@link LeaderPreference#explain}. */
    String explainPreference(ClusterHealth health) {
        return preference.explain(health);
    }

    Optional<LeaderAction> decide(ClusterHealth health) {
        if (health.leaderTerm() != previous.leaderTerm()) {
            behindNanos = 0;
            wasBehind = false;
        }
        Optional<LeaderAction> action = health.leads() ? lead(health) : Optional.empty();
        previous = health;
        return action;
    }

    private Optional<LeaderAction> lead(ClusterHealth health) {
        if (health.leaderTerm() == resignedTerm) {
            boolean due = health.nanos() - resignedNanos >= limits.stall().toNanos();
            return due ? stepDown(health, "the last attempt had no effect") : Optional.empty();
        }
        if (health.leaderTerm() == transferTerm) {
            boolean due =
                    health.nanos() - transferNanos >= limits.electionTimeout().toNanos();
            return due ? stepDown(health, "the leadership transfer has not completed") : Optional.empty();
        }
        // Raft calls this rule check-quorum. Ratis applies it only while there are no writes.
        if (!health.configuration().isMajority(health.voters(this::responds))) {
            return stepDown(
                    health,
                    "no response from a majority for " + limits.silenceMax().toMillis() + " ms");
        }
        if (lacksProof(health)) {
            return stepDown(
                    health,
                    "no progress for " + limits.stall().toMillis()
                            + " ms, and no proof that the other members are as slow; run `cairn doctor`");
        }
        return compare(health).or(() -> yieldForSpace(health)).or(() -> preference.decide(health));
    }

    private Optional<LeaderAction> stepDown(ClusterHealth health, String reason) {
        resignedTerm = health.leaderTerm();
        resignedNanos = health.nanos();
        return Optional.of(new LeaderAction.StepDown(reason));
    }

    private boolean responds(MemberHealth member) {
        return member.silenceNanos() <= limits.silenceMax().toNanos();
    }

    /** A voter that responds to heartbeats but sends no estimate must be assumed to be faster than a stuck leader. */
    private boolean lacksProof(ClusterHealth health) {
        if (health.local().stalledNanos() < limits.stall().toNanos()) {
            return false;
        }
        List<Long> unknown = health.successors(voter -> responds(voter) && voter.estimate() == null);
        List<Long> faster = health.successors(voter -> advantageNanos(voter, health) > 0);
        return isMajority(health, faster, unknown) && !isMajority(health, faster, List.of());
    }

    private Optional<LeaderAction> compare(ClusterHealth health) {
        List<Long> faster = health.successors(voter -> advantageNanos(voter, health) > 0);
        long waited = faster.stream()
                .mapToLong(id -> advantageNanos(health.member(id), health))
                .min()
                .orElse(0);
        boolean behind = isMajority(health, faster, List.of()) || isInTheWay(health, faster, waited);
        accumulate(health, behind);
        if (!behind || behindNanos < patienceNanos(health, waited)) {
            return Optional.empty();
        }
        doublings = Math.min(DOUBLINGS_MAX, doublings + 1);
        transferTerm = health.leaderTerm();
        transferNanos = health.nanos();
        return Optional.of(new LeaderAction.Transfer(
                faster.get(0),
                "work has waited for this leader for " + TimeUnit.NANOSECONDS.toMillis(waited)
                        + " ms, and a majority of the other members could do it much faster; run `cairn doctor`"));
    }

    /** Returns how long work has waited for the leader if this voter would be clearly faster, and otherwise 0. */
    private long advantageNanos(MemberHealth voter, ClusterHealth health) {
        MemberHealth.Estimate estimate = voter.estimate();
        if (estimate == null) {
            return 0;
        }
        LocalHealth local = health.local();
        if (isOnlyAThreadStuck(local) && voter.isAvailable()) {
            return limits.stall().toNanos();
        }
        EstimateResponse response = estimate.response();
        if (!response.getCanLead()) {
            return 0;
        }
        if (estimate.coversEntries() && limits.isClearlyBehind(local.waitNanos(), response.getEntryNanos())) {
            return local.waitNanos();
        }
        // The leader's link may be slow only because it is busy, so it is compared only with a link under load.
        boolean loaded = response.getSampleNanos() > 0;
        return loaded && limits.isClearlyBehind(response.getLeaderNanos(), response.getProposalNanos())
                ? response.getLeaderNanos()
                : 0;
    }

    /** Returns whether this peer cannot serve as the leader, but could still store another leader's entries. */
    private boolean isOnlyAThreadStuck(LocalHealth local) {
        long stuckNanos = Math.max(local.stalls().apply().toNanos(), local.eventLoopNanos());
        return stuckNanos >= limits.stall().toNanos() && !local.stalls().isDiskStalled();
    }

    /**
     * Returns whether a successor would have a majority although the faster voters alone are none. That is so if this
     * peer can still store entries for the successor, or if it is failing to bring lagging followers up to date. Both
     * need a longer wait than usual, because a change of leader interrupts the snapshot transfers of those followers.
     */
    private boolean isInTheWay(ClusterHealth health, List<Long> faster, long waitedNanos) {
        if (waitedNanos < limits.silenceMax().toNanos()) {
            return false;
        }
        if (isOnlyAThreadStuck(health.local())) {
            return health.configuration()
                    .isMajority(health.voters(voter -> voter.replication().isInSync()));
        }
        List<Long> catchingUp = health.successors(
                voter -> voter.estimate() != null && voter.estimate().response().getCatchingUp());
        // Without a majority of itself and the faster voters, the leader may only be waiting for the lagging ones.
        return isMajority(health, faster, List.of(health.ownId())) && isMajority(health, faster, catchingUp);
    }

    private static boolean isMajority(ClusterHealth health, List<Long> some, List<Long> others) {
        return health.configuration()
                .isMajority(Stream.concat(some.stream(), others.stream()).collect(Collectors.toSet()));
    }

    private void accumulate(ClusterHealth health, boolean behind) {
        long step = health.nanos() - previous.nanos();
        boolean inTime =
                !wasBehind && health.local().appliedIndex() != previous.local().appliedIndex();
        behindNanos =
                behind ? behindNanos + step : Math.max(0, behindNanos - (inTime ? step : step / IDLE_RECOVERY_DIVISOR));
        wasBehind = behind;
    }

    /** Returns how long this leader may be behind. Each recent transfer doubles that time, unless work is stuck. */
    private long patienceNanos(ClusterHealth health, long waitedNanos) {
        if (health.nanos() - transferNanos
                >= BACKOFF_RESET_ELECTION_TIMEOUTS * limits.electionTimeout().toNanos()) {
            doublings = 0;
        }
        return limits.patience().toNanos() << (waitedNanos >= limits.stall().toNanos() ? 0 : doublings);
    }

    /** A leader whose disk is nearly full still works, so it stays if the transfer fails. */
    private Optional<LeaderAction> yieldForSpace(ClusterHealth health) {
        if (!health.local().shouldYield() || health.nanos() < nextYieldNanos) {
            return Optional.empty();
        }
        Optional<Long> successor = health.successors(voter -> voter.isAvailable() && voter.hasSpace()).stream()
                .findFirst();
        successor.ifPresent(id -> nextYieldNanos = health.nanos() + YIELD_INTERVAL.toNanos());
        return successor.map(id -> new LeaderAction.Transfer(id, "the local disk or Raft log is nearly full"));
    }
}
