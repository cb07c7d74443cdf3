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
 * Judges a leader by its progress: <b>a leader that has work pending and falls clearly behind what a majority could do
 * without it hands over.</b>
 *
 * <p>The leader measures only how long work waits for it, from the append of an entry until it is applied, and from a
 * follower's call until the response. The followers estimate how long the same work would take among themselves. The
 * cause therefore does not matter. It may be a hung or slow disk, a stuck apply thread, a thin link, or a firewall. And
 * if all peers are equally slow, the estimates are slow too, and the leader stays.
 *
 * <p>A leader that hears from no majority at all steps down, which Raft calls check-quorum. Ratis does that only while
 * there are no writes.
 */
public final class LeaderWatchdog implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderWatchdog.class);

    /**
     * The patience with a slow leader doubles each time that this peer has handed over, up to this many times. If the load
     * that slows the leader moves with leadership, handing over does not help.
     */
    private static final int DOUBLINGS_MAX = 6;

    /** After this long without handing over, the earlier times no longer count. Several times the longest patience. */
    private static final int BACKOFF_RESET_ELECTION_TIMEOUTS = 600;

    /**
     * Time without completed work makes up for being behind this many times more slowly. A few slow writes in a row thus
     * count, but not the odd delay over a quiet day.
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

    /** Rises while the leader is behind, and falls with the work that it completes in time. */
    private long behindNanos;

    /** Whether the last poll found this leader behind. Other threads read it. */
    private volatile boolean wasBehind;

    private int doublings;
    private long handedOverNanos;

    /**
     * Registers the calls that other peers' watchdogs make.
     *
     * @param scheduler a scheduler whose tasks may block, since a transfer can wait for a lock of Ratis; closed with this watchdog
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
     * Whether this leader keeps up and all members respond. As long as that holds and there are no writes, the scheduler may poll less
     * often. Thread-safe; never blocks.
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
     * A long silence grows by only one interval with each poll, so that a pause of this process does not count as the voter's silence. A
     * short one counts in full, because the polls of an idle leader are further apart.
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
        account(behind, completed);
        if (behind && behindNanos >= patienceNanos(Collections.min(faster.values()))) {
            handOver(faster);
        }
    }

    /**
     * Whether the others would be a majority if this leader brought those that lag up to date. That counts only if the
     * leader does not itself wait for them, since a successor would have to wait as well, and only after a longer time,
     * since a new leader interrupts their snapshot transfers.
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

    /** Counts polls instead of time, so that a pause of this process counts only once. */
    private void account(boolean behind, boolean completed) {
        long step = limits.pollInterval().toNanos();
        if (behind) {
            behindNanos += step;
        } else {
            behindNanos = Math.max(0, behindNanos - (completed && !wasBehind ? step : step / IDLE_RECOVERY_DIVISOR));
        }
        wasBehind = behind;
    }

    /** The backoff spares only a leader that still completes its work. */
    private long patienceNanos(long waitedNanos) {
        Duration reset = limits.electionTimeout().multipliedBy(BACKOFF_RESET_ELECTION_TIMEOUTS);
        if (clock.nanoTime() - handedOverNanos >= reset.toNanos()) {
            doublings = 0;
        }
        return limits.patience().toNanos() << (waitedNanos >= limits.stall().toNanos() ? 0 : doublings);
    }

    /**
     * A transfer fails if the successor cannot be brought up to date in time, if this leader has not applied an entry of
     * its term, and during a change of members. The others then hold an ordinary election.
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
        // This comes last, because the log may be on the disk that hangs.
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
