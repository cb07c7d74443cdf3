package io.cairn.consensus.health;

import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.peer.PeerService;
import io.cairn.consensus.raft.MemberChanges;
import io.cairn.consensus.raft.Pipelining;
import io.cairn.protocol.EstimateRequest;
import io.cairn.protocol.EstimateResponse;
import io.cairn.protocol.PeerRequest.CallCase;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.PingResponse;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Responds to the leader with this member's {@link Condition} and, if it is a voter, an estimate of how fast it could do
 * the leader's work. Thread-safe; never blocks.
 */
public final class EstimateService {
    /**
     * The maximum number of entries that this follower may lack and still be a possible successor. It is twice the
     * number that a leader can have in flight. A follower that lacks more is catching up, and could not take over.
     */
    private static final int MISSING_ENTRIES_MAX = 2 * Pipelining.DEPTH_MAX;

    /** The largest ping to the leader. It spans several frames on any network. */
    private static final int LEADER_PING_BYTES_MAX = 64 << 10;

    /** The smallest load of a {@link LinkTest}, which exceeds the burst that a rate limiter usually allows. */
    private static final int LOAD_BYTES_MIN = 256 << 10;

    private final MemberChanges raft;
    private final LocalSignals local;
    private final HealthMonitor monitor;
    private final PeerCalls calls;
    private final HealthLimits limits;
    private final Clock clock;

    /** The last index that the leader reported in its previous request. */
    private final AtomicLong previousLastIndex = new AtomicLong(Long.MIN_VALUE);

    /** The attempts to reach the leader of one term. Guarded by this. */
    private @Nullable LeaderPings leaderPings;

    /** @param calls the client of the {@code monitor} */
    public EstimateService(
            MemberChanges raft,
            LocalSignals local,
            HealthMonitor monitor,
            PeerCalls calls,
            HealthLimits limits,
            Clock clock) {
        this.raft = raft;
        this.local = local;
        this.monitor = monitor;
        this.calls = calls;
        this.limits = limits;
        this.clock = clock;
    }

    public void register(PeerService service) {
        service.serve(
                CallCase.ESTIMATE,
                call -> estimate(call.getSender(), call.getEstimate())
                        .thenApply(response -> PeerResponse.newBuilder()
                                .setEstimate(response.setCondition(
                                        monitor.condition().toResponse()))));
        service.serve(
                CallCase.PING,
                call -> CompletableFuture.completedFuture(PeerResponse.newBuilder()
                        .setPing(PingResponse.newBuilder()
                                .setZone(local.placement().zone()))));
    }

    private CompletableFuture<EstimateResponse.Builder> estimate(long leader, EstimateRequest request) {
        monitor.learn(request);
        ClusterHealth health = monitor.latest();
        EstimateResponse.Builder response = EstimateResponse.newBuilder();
        if (!health.configuration().hasVoter(health.ownId())) {
            return CompletableFuture.completedFuture(response);
        }
        long missing = request.getLastIndex() - raft.appendedIndex();
        // Entries that were already missing at the previous request are waiting for the leader's link too, even if the
        // leader has committed them with other followers. Their size is unknown here.
        boolean lagging =
                previousLastIndex.getAndSet(request.getLastIndex()) > raft.appendedIndex() && !local.isCutOff();
        response.setProposalBytes(Math.max(local.proposalBytes(), lagging ? LEADER_PING_BYTES_MAX : 0));
        if (missing > MISSING_ENTRIES_MAX || local.isCutOff() || monitor.isStale()) {
            return CompletableFuture.completedFuture(response.setCatchingUp(true));
        }
        long entryBytes = missing > 0 ? request.getEntryBytes() : 0;
        long bytes = Math.max(entryBytes, Math.max(request.getProposalBytes(), response.getProposalBytes()));
        LeaderPings pings = leaderPings();
        pings.send(() -> calls.ping(leader, (int) Math.min(bytes, LEADER_PING_BYTES_MAX), limits.stall())
                .handle((pong, failure) -> failure == null));
        boolean suspectsLink = entryBytes > 0
                || lagging
                || request.getSlowCalls()
                || pings.waitedNanos() >= limits.delayMin().toNanos();
        // The leader sends each entry to one peer more than this test does, which at most doubles its load.
        long load = suspectsLink ? Math.max(LOAD_BYTES_MIN, 2 * bytes) : 0;
        long start = clock.nanoTime();
        return new LinkTest(health.ownId(), leader, health.configuration(), calls, limits, clock)
                .run(load)
                .thenApply(link -> {
                    link.ifPresent(nanos -> response.setCanLead(true)
                            .setEntryNanos(monitor.latest().local().workNanos() + nanos)
                            .setProposalNanos(nanos)
                            .setLeaderNanos(pings.waitedNanos()));
                    return response.setSampleNanos(load == 0 ? 0 : clock.nanoTime() - start);
                });
    }

    private synchronized LeaderPings leaderPings() {
        long term = raft.term();
        if (leaderPings == null || leaderPings.term() != term) {
            leaderPings = new LeaderPings(term, clock);
        }
        return leaderPings;
    }
}
