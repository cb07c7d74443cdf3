package io.cairn.consensus.leadership;

import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.peer.PeerCalls.PeerRefusalException;
import io.cairn.consensus.peer.PeerService;
import io.cairn.consensus.raft.Pipelining;
import io.cairn.consensus.raft.RaftState;
import io.cairn.protocol.EstimateRequest;
import io.cairn.protocol.EstimateResponse;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.Refusal;
import io.cairn.store.model.Configuration;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Responds to the leader with an estimate of how fast this follower could do the leader's work. The follower knows how
 * long its own syncs and applies take. It measures the network by sending the other voters a ping whose size matches
 * the pending work, up to a limit. Thread-safe; never blocks.
 */
final class EstimateService implements PeerService.Call {
    /**
     * The largest ping. It spans several frames on any network, and is small compared with the traffic that it
     * represents. The time for more bytes is extrapolated.
     */
    static final int SAMPLE_BYTES_MAX = 64 << 10;

    /**
     * The maximum number of entries that this follower may lack and still be a possible successor. It is twice the
     * number that a leader can have in flight. A follower that lacks more is catching up, and could not take over.
     */
    static final int MISSING_ENTRIES_MAX = 2 * Pipelining.DEPTH_MAX;

    private final long ownId;
    private final RaftState raft;
    private final LocalProgress local;
    private final PeerCalls calls;
    private final LeadershipLimits limits;
    private final Clock clock;
    private final IndexDelay sync;
    private final IndexDelay apply;

    /** The last index that the leader reported in its previous request. */
    private final AtomicLong previousLastIndex = new AtomicLong(Long.MIN_VALUE);

    /** The attempts to reach the leader of one term. Guarded by this. */
    private @Nullable LeaderPings leaderPings;

    EstimateService(
            long ownId, RaftState raft, LocalProgress local, PeerCalls calls, LeadershipLimits limits, Clock clock) {
        this.ownId = ownId;
        this.raft = raft;
        this.local = local;
        this.calls = calls;
        this.limits = limits;
        this.clock = clock;
        this.sync = new IndexDelay(local::lastIndex, local::flushIndex, clock);
        this.apply = new IndexDelay(raft::commit, local::appliedIndex, clock);
    }

    /** Updates the measurements. Call at each {@link LeadershipLimits#pollInterval}. */
    void poll() {
        sync.poll();
        apply.poll();
    }

    @Override
    public CompletableFuture<PeerResponse.Builder> handle(PeerRequest call) {
        EstimateRequest request = call.getEstimate();
        // The measurements may be old, because a follower whose disk hangs at the first entry after an idle period
        // still polls at the idle rate.
        poll();
        long missing = request.getLastIndex() - local.lastIndex();
        long entryBytes = missing > 0 ? request.getEntryBytes() : 0;
        long waitingBytes = waitingBytes(request);
        long proposalBytes = Math.max(request.getProposalBytes(), waitingBytes);
        int sampleBytes = (int) Math.min(SAMPLE_BYTES_MAX, Math.max(entryBytes, proposalBytes));
        EstimateResponse.Builder response = EstimateResponse.newBuilder().setProposalBytes(waitingBytes);
        if (missing > MISSING_ENTRIES_MAX || local.isCutOff()) {
            return CompletableFuture.completedFuture(
                    PeerResponse.newBuilder().setEstimate(response.setCatchingUp(true)));
        }
        long leader = call.getSender();
        long start = clock.nanoTime();
        LeaderPings pings = leaderPings();
        pings.send(() -> ping(leader, sampleBytes, limits.stall()));
        return pingMajorityWithout(leader, sampleBytes).thenApply(reached -> {
            long sampleNanos = clock.nanoTime() - start;
            if (reached) {
                response.setCanLead(true)
                        .setEntryNanos(localNanos() + extrapolate(sampleNanos, entryBytes))
                        .setProposalNanos(extrapolate(sampleNanos, proposalBytes))
                        .setLeaderNanos(pings.waitedNanos());
            }
            return PeerResponse.newBuilder().setEstimate(response.setSampleNanos(sampleBytes == 0 ? 0 : sampleNanos));
        });
    }

    /**
     * Returns the bytes that are waiting for the link to the leader. They include entries that this peer already lacked
     * at the previous request, even if the leader has committed them with other followers. The size of those entries is
     * unknown here, so it is assumed to be {@link #SAMPLE_BYTES_MAX}.
     */
    private long waitingBytes(EstimateRequest request) {
        boolean lagging = previousLastIndex.getAndSet(request.getLastIndex()) > local.lastIndex() && !local.isCutOff();
        return Math.max(local.proposalBytes(), lagging ? SAMPLE_BYTES_MAX : 0);
    }

    private long localNanos() {
        return sync.recentNanos(limits.stall()) + apply.recentNanos(limits.stall());
    }

    /**
     * Scales the time of a sample to more bytes. The result is too high, since the round-trip time is scaled too. That
     * error is safe, because it can only prevent a leadership transfer.
     */
    private static long extrapolate(long sampleNanos, long bytes) {
        return sampleNanos * Math.max(1, bytes / SAMPLE_BYTES_MAX);
    }

    private synchronized LeaderPings leaderPings() {
        long term = raft.term();
        if (leaderPings == null || leaderPings.term() != term) {
            leaderPings = new LeaderPings(term, clock);
        }
        return leaderPings;
    }

    /**
     * Pings the voters other than the leader. Completes with true as soon as this peer and the responders form a
     * majority, and otherwise with false.
     */
    private CompletableFuture<Boolean> pingMajorityWithout(long leader, int bytes) {
        Configuration members = raft.configuration();
        Set<Long> reached = new HashSet<>(Set.of(ownId));
        CompletableFuture<Boolean> majority = new CompletableFuture<>();
        List<CompletableFuture<Void>> pings = members.voterIds().stream()
                .filter(voter -> voter != ownId && voter != leader)
                .map(voter -> ping(voter, bytes, limits.electionTimeout()).thenAccept(responded -> {
                    synchronized (reached) {
                        if (responded && reached.add(voter) && members.isMajority(reached)) {
                            majority.complete(true);
                        }
                    }
                }))
                .toList();
        CompletableFuture.allOf(pings.toArray(CompletableFuture[]::new)).thenRun(() -> majority.complete(false));
        return majority;
    }

    /** Completes with whether the peer responded. */
    private CompletableFuture<Boolean> ping(long peer, int bytes, Duration timeout) {
        return calls.ping(peer, bytes, timeout)
                .handle((response, failure) -> failure == null || isUnknownCall(failure));
    }

    /** Returns whether the callee responded, but runs version 1.0.0, which lacks the calls of this package. */
    static boolean isUnknownCall(Throwable failure) {
        Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
        return cause instanceof PeerRefusalException refusal && refusal.reason() == Refusal.Reason.NOT_READY;
    }
}
