package io.cairn.consensus.disk;

import io.cairn.common.Majority;
import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.DiskHeadroom;
import io.cairn.consensus.DiskSpace;
import io.cairn.consensus.DiskSpace.Level;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.peer.PeerCalls.PeerRefusalException;
import io.cairn.consensus.peer.PeerService;
import io.cairn.consensus.raft.RaftState;
import io.cairn.protocol.DiskRequest;
import io.cairn.protocol.DiskResponse;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.Refusal;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a peer with a nearly full disk from stalling the cluster. Such a peer transfers leadership, and stops accepting
 * entries when space drops further.
 *
 * <p>If the other peers cannot form a majority that has space, the cluster still depends on this peer. The peer then
 * participates as long as it can, and the cluster rejects writes that grow the store. Peers that are low on space
 * report periodically to the leader, which decides whether they are needed. Nothing is sent while no disk is nearly
 * full.
 */
public final class DiskPressure implements DiskHeadroom, PeerService.Call {
    private static final Logger LOG = LoggerFactory.getLogger(DiskPressure.class);

    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(1);

    /**
     * How long a peer's report of low disk space stays valid. Two reports in a row may be lost within this time. A new
     * leader waits this long before deciding, so that all reports have arrived.
     */
    private static final Duration REPORT_TIMEOUT = REPORT_INTERVAL.multipliedBy(3);

    private final long ownId;

    private final RaftState raft;
    private final LongPredicate inSync;
    private final PeerCalls calls;
    private final Clock clock;

    /** Each peer's latest report to this leader. */
    private final Map<Long, Report> reports = new ConcurrentHashMap<>();

    private volatile DiskSpace space = new DiskSpace(0, 0, 0, Level.OK);

    /** Whether the cluster depends on this peer although its disk is nearly full. */
    private volatile boolean needed;

    /** Whether {@link #needed} has been set since this peer started. */
    private volatile boolean decided;

    /** The leader as known to this peer, and since when. */
    private volatile Leader leader;

    private boolean reportedFull;
    private long nextReport;

    private record Report(long atNanos, boolean full, boolean needed) {}

    private record Leader(long id, long sinceNanos) {}

    /** @param inSync whether another member can accept the next entry, as far as this leader knows */
    public DiskPressure(long ownId, RaftState raft, LongPredicate inSync, PeerCalls calls, Clock clock) {
        this.ownId = ownId;
        this.raft = raft;
        this.inSync = inSync;
        this.calls = calls;
        this.clock = clock;
        this.leader = new Leader(0, clock.nanoTime());
        this.nextReport = leader.sinceNanos();
    }

    @Override
    public boolean rejectsWrites() {
        return needed;
    }

    @Override
    public boolean isSufficient() {
        return decided && !needed;
    }

    @Override
    public boolean isLow() {
        return space.level() != Level.OK;
    }

    @Override
    public boolean isSpared(long member) {
        return isFull(member) && hasHealthyMajority() && canDecide();
    }

    /** Returns whether this peer currently rejects entries. Thread-safe. */
    public boolean rejectsEntries() {
        return rejectsEntries(ownId);
    }

    /**
     * Returns whether a peer currently rejects entries. Known for this peer, and for others while this peer is leader.
     */
    public boolean rejectsEntries(long peer) {
        if (peer == ownId) {
            // A peer that knows no leader may be needed to establish a new one.
            return space.level() == Level.FULL && !needed && leader.id() != ownId && leader.id() != 0;
        }
        Report last = lastReport(peer);
        return last != null && last.full() && !last.needed();
    }

    private @Nullable Report lastReport(long peer) {
        Report last = reports.get(peer);
        return last != null && clock.nanoTime() - last.atNanos() < REPORT_TIMEOUT.toNanos() ? last : null;
    }

    /** Reacts to the result of a disk check. Call after each check, from one thread. Never blocks. */
    public void update(DiskSpace measured) {
        space = measured;
        long now = clock.nanoTime();
        if (raft.leader() != leader.id()) {
            leader = new Leader(raft.leader(), now);
            nextReport = now;
        }
        if (!measured.isNearlyFull()) {
            setNeeded(false);
            return;
        }
        boolean full = measured.level() == Level.FULL;
        if (now - nextReport < 0 && full == reportedFull) {
            return;
        }
        nextReport = now + REPORT_INTERVAL.toNanos();
        reportedFull = full;
        if (leader.id() == ownId) {
            lead();
        } else if (leader.id() != 0) {
            report(leader.id(), full);
        }
    }

    private void setNeeded(boolean needed) {
        this.needed = needed;
        decided = true;
    }

    private void report(long to, boolean full) {
        PeerRequest.Builder request =
                PeerRequest.newBuilder().setDisk(DiskRequest.newBuilder().setFull(full));
        calls.call(to, request, REPORT_INTERVAL).whenComplete((response, failure) -> {
            if (failure == null) {
                // A stale response is corrected by the next one.
                setNeeded(response.getDisk().getNeeded() && space.isNearlyFull());
            } else {
                LOG.debug("could not report to the leader that the disk is nearly full: {}", failure.toString());
            }
        });
    }

    @Override
    public CompletableFuture<PeerResponse.Builder> handle(PeerRequest request) {
        long sender = request.getSender();
        boolean full = request.getDisk().getFull();
        Report before = lastReport(sender);
        reports.put(sender, new Report(clock.nanoTime(), full, before != null && before.needed()));
        boolean senderNeeded = raft.configuration().hasVoter(sender) && !hasHealthyMajority();
        if (!canDecide()) {
            throw new PeerRefusalException(Refusal.Reason.NOT_READY, "not the leader, or elected too recently");
        }
        reports.put(sender, new Report(clock.nanoTime(), full, senderNeeded));
        return CompletableFuture.completedFuture(
                PeerResponse.newBuilder().setDisk(DiskResponse.newBuilder().setNeeded(senderNeeded)));
    }

    /**
     * Returns whether this peer is the leader and has all reports. Call it after {@link #hasHealthyMajority()}, because
     * all followers look unresponsive to a leader that has stepped down in the meantime.
     */
    private boolean canDecide() {
        Leader current = leader;
        return raft.leads()
                && current.id() == ownId
                && clock.nanoTime() - current.sinceNanos() >= REPORT_TIMEOUT.toNanos();
    }

    private void lead() {
        boolean healthy = hasHealthyMajority();
        if (canDecide()) {
            setNeeded(!healthy);
        }
    }

    /** Returns whether this leader's disk is nearly full, and the other voters could do without it. Thread-safe. */
    public boolean shouldYield() {
        return space.isNearlyFull() && hasHealthyMajority() && canDecide();
    }

    /**
     * Returns whether the cluster can do without the peers that are low on space. A majority of the voters must have
     * disks that are not nearly full. In addition, a majority must be in sync and have disks that are not completely
     * full.
     */
    private boolean hasHealthyMajority() {
        Configuration configuration = raft.configuration();
        return hasHealthyMajority(configuration.current())
                && (configuration.isStable() || hasHealthyMajority(configuration.previous()));
    }

    private boolean hasHealthyMajority(List<Participant> participants) {
        List<Long> voters = participants.stream()
                .filter(Participant::voter)
                .map(Participant::id)
                .toList();
        long withSpace = voters.stream().filter(this::hasSpace).count();
        long accepting = voters.stream().filter(v -> !isFull(v) && isInSync(v)).count();
        return Majority.isReached(Math.min(withSpace, accepting), voters.size());
    }

    /** Returns whether a peer's disk is not nearly full, as far as is known here. Thread-safe. */
    public boolean hasSpace(long voter) {
        return voter == ownId ? !space.isNearlyFull() : lastReport(voter) == null;
    }

    private boolean isFull(long voter) {
        Report last = lastReport(voter);
        return voter == ownId ? space.level() == Level.FULL : last != null && last.full();
    }

    private boolean isInSync(long voter) {
        return voter == ownId || inSync.test(voter);
    }
}
