package io.cairn.consensus.leadership;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.peer.PeerNetwork;
import io.cairn.consensus.raft.MemberChanges;
import io.cairn.protocol.PeerRequest.CallCase;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.PingResponse;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership away from a leader that has pending work and is clearly slower than a majority would be without
 * it.
 *
 * <p>The leader measures only how long work waits for it, from the append of an entry until it is applied, and from a
 * follower's call until the response. The followers estimate how long the same work would take among themselves. The
 * cause therefore does not matter. It may be a hung or slow disk, a stuck apply thread, a slow link, or a firewall. And
 * if all peers are equally slow, the estimates are slow too, and the leader stays.
 *
 * <p>A leader that hears from no majority at all steps down, which Raft calls check-quorum. Ratis does that only while
 * there are no writes.
 */
public final class LeaderWatchdog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderWatchdog.class);

    /**
     * Each time this peer transfers leadership, it doubles how long it may be behind as the leader, up to this many
     * times. This backoff is needed because repeated transfers do not help if the load moves to each new leader.
     */
    private static final int DOUBLINGS_MAX = 6;

    /**
     * The backoff is reset after this many election timeouts without a transfer. That is several times the longest
     * backoff.
     */
    private static final int BACKOFF_RESET_ELECTION_TIMEOUTS = 600;

    /**
     * While no work completes, {@link #behindNanos} decreases at its usual rate divided by this value. A few slow
     * writes in a row therefore add up, but occasional delays over a quiet day do not.
     */
    private static final int IDLE_RECOVERY_DIVISOR = 20;

    private final long ownId;
    private final MemberChanges raft;
    private final LeadershipLimits limits;
    private final Clock clock;
    private final Scheduler scheduler;
    private final EstimateService service;
    private final FollowerEstimates estimates;
    private final IndexDelay entries;

    /** The term that this peer leads, or 0. Confined to the scheduler, like the following fields. */
    private long term;

    /** How long each voter has not responded while this peer was running as the leader. */
    private Map<Long, Long> silentNanos = Map.of();

    /**
     * The accumulated time for which this leader has been behind. It decreases while the leader completes work in time.
     */
    private long behindNanos;

    /** Whether the last poll found this leader behind. Other threads read it. */
    private volatile boolean wasBehind;

    private int doublings;
    private long handedOverNanos;

    /**
     * Registers the handlers for the calls from other peers' watchdogs.
     *
     * @param scheduler a scheduler whose tasks may block, since a transfer can wait for a lock of Ratis; closed with
     *     this watchdog
     */
    public LeaderWatchdog(
            MemberChanges raft,
            LocalProgress local,
            PeerNetwork network,
            Duration electionTimeout,
            Clock clock,
            Scheduler scheduler) {
        this.ownId = network.ownId();
        this.raft = raft;
        this.limits = new LeadershipLimits(electionTimeout);
        this.clock = clock;
        this.scheduler = scheduler;
        this.service = new EstimateService(ownId, raft, local, network.calls(), limits, clock);
        this.estimates = new FollowerEstimates(local, network.calls(), limits, clock);
        this.entries = new IndexDelay(local::lastIndex, local::appliedIndex, clock);
        this.handedOverNanos = clock.nanoTime();
        network.service().serve(CallCase.ESTIMATE, service);
        network.service()
                .serve(
                        CallCase.PING,
                        request -> CompletableFuture.completedFuture(
                                PeerResponse.newBuilder().setPing(PingResponse.getDefaultInstance())));
    }

    public void start() {
        scheduler.every(limits.pollInterval(), this::poll);
    }

    /**
     * Returns whether this leader keeps up and all members respond. As long as that holds and there are no writes, the
     * scheduler may poll less often. Thread-safe; never blocks.
     */
    public boolean isHealthy() {
        for (Participant member : raft.configuration().current()) {
            if (member.id() != ownId
                    && raft.silentMillis(member.id())
                            > limits.heartbeatOverdue().toMillis()) {
                return false;
            }
        }
        return !wasBehind;
    }

    private void poll() {
        service.poll();
        long leading = raft.leads() ? raft.term() : 0;
        if (leading != term) {
            startOver(leading);
        }
        if (term == 0) {
            return;
        }
        Configuration members = raft.configuration();
        silentNanos = members.voterIds().stream().collect(Collectors.toMap(voter -> voter, this::silenceOf));
        if (hasLostQuorum(members)) {
            stepDown();
            startOver(term);
            LOG.warn(
                    "stepping down: no response from a majority for {} ms",
                    limits.silenceMax().toMillis());
        } else {
            checkProgress(members);
        }
    }

    private void startOver(long leading) {
        term = leading;
        silentNanos = Map.of();
        behindNanos = 0;
        wasBehind = false;
        entries.reset();
        estimates.clear();
    }

    /**
     * Returns how long a voter has been silent, in nanoseconds. A long silence grows by only one interval per poll, so
     * that a pause of this process does not count as the voter's silence. A short silence counts in full, because the
     * polls of an idle leader are further apart.
     */
    private long silenceOf(long voter) {
        long silent = voter == ownId ? 0 : TimeUnit.MILLISECONDS.toNanos(raft.silentMillis(voter));
        long polled =
                silentNanos.getOrDefault(voter, 0L) + limits.pollInterval().toNanos();
        return silent <= 2 * limits.heartbeatOverdue().toNanos() ? silent : Math.min(polled, silent);
    }

    private boolean hasLostQuorum(Configuration members) {
        return !members.isMajority(silentNanos.entrySet().stream()
                .filter(voter -> voter.getValue() <= limits.silenceMax().toNanos())
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet()));
    }

    private void checkProgress(Configuration members) {
        boolean completed = entries.poll();
        long pending = entries.pendingNanos();
        List<Long> followers =
                members.voterIds().stream().filter(voter -> voter != ownId).toList();
        if (members.isMajority(Set.copyOf(followers))) {
            estimates.refresh(followers, pending >= limits.delayMin().toNanos());
        }
        Map<Long, Long> faster = estimates.faster(pending);
        boolean behind = members.isMajority(faster.keySet()) || isKeepingFromMajority(members, faster);
        updateTimeBehind(behind, completed);
        if (behind && behindNanos >= patienceNanos(Collections.min(faster.values()))) {
            handOver(faster);
        }
    }

    /**
     * Returns whether this leader keeps the other voters from forming a majority without it, by failing to bring
     * lagging followers up to date. The following conditions must all hold:
     *
     * <ul>
     *   <li>The faster followers and the lagging followers together are a majority.
     *   <li>The faster followers and this leader are a majority. Otherwise the leader is itself waiting for the lagging
     *       followers, and a successor would have to wait as well.
     *   <li>Work has waited for at least {@link LeadershipLimits#silenceMax}. This is longer than the usual delay,
     *       because a change of leader interrupts the snapshot transfers of the lagging followers.
     * </ul>
     */
    private boolean isKeepingFromMajority(Configuration members, Map<Long, Long> faster) {
        return !faster.isEmpty()
                && Collections.min(faster.values()) >= limits.silenceMax().toNanos()
                && members.isMajority(union(faster.keySet(), List.of(ownId)))
                && members.isMajority(union(faster.keySet(), estimates.catchingUp()));
    }

    private static Set<Long> union(Set<Long> some, List<Long> others) {
        return Stream.concat(some.stream(), others.stream()).collect(Collectors.toSet());
    }

    /**
     * Updates {@link #behindNanos}. It counts polls instead of elapsed time, so that a pause of this process counts
     * only once.
     */
    private void updateTimeBehind(boolean behind, boolean completed) {
        long step = limits.pollInterval().toNanos();
        if (behind) {
            behindNanos += step;
        } else {
            behindNanos = Math.max(0, behindNanos - (completed && !wasBehind ? step : step / IDLE_RECOVERY_DIVISOR));
        }
        wasBehind = behind;
    }

    /**
     * Returns how long this leader may be behind before it transfers leadership. The time doubles with each recent
     * transfer, unless work has waited for {@link LeadershipLimits#stall} or longer.
     */
    private long patienceNanos(long waitedNanos) {
        Duration reset = limits.electionTimeout().multipliedBy(BACKOFF_RESET_ELECTION_TIMEOUTS);
        if (clock.nanoTime() - handedOverNanos >= reset.toNanos()) {
            doublings = 0;
        }
        return limits.patience().toNanos() << (waitedNanos >= limits.stall().toNanos() ? 0 : doublings);
    }

    /**
     * Transfers leadership to the most up-to-date of the faster followers. The transfer fails if the successor cannot
     * be brought up to date in time, if this leader has not applied an entry of its term, or during a membership
     * change. This leader then steps down, and the others hold an ordinary election.
     */
    private void handOver(Map<Long, Long> faster) {
        long successor = Collections.max(faster.keySet(), Comparator.comparingLong(raft::commitOf));
        long leading = term;
        doublings = Math.min(DOUBLINGS_MAX, doublings + 1);
        handedOverNanos = clock.nanoTime();
        behindNanos = 0;
        raft.transfer(successor, limits.electionTimeout()).whenComplete((done, failure) -> {
            if (failure != null && raft.leads() && raft.term() == leading) {
                stepDown();
            }
        });
        // Logging comes last, because the log file may be on the disk that hangs.
        LOG.warn(
                "transferring leadership to {}: work has waited for this leader for {} ms, and a majority of the other"
                        + " members could do it much faster; run `cairn doctor`",
                Long.toHexString(successor),
                TimeUnit.NANOSECONDS.toMillis(Collections.min(faster.values())));
    }

    private void stepDown() {
        raft.transfer(null, limits.electionTimeout());
    }

    @Override
    public void close() {
        scheduler.close();
    }
}
