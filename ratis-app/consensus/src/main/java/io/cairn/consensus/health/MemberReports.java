package io.cairn.consensus.health;

import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.raft.MemberChanges;
import io.cairn.protocol.EstimateRequest;
import io.cairn.protocol.EstimateResponse;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.TermRequest;
import io.cairn.protocol.TermResponse;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The latest reports that the leader has received from the {@link EstimateService} of each other member. Each member is
 * queried once per election timeout, and more often while work is overdue or the calls between the two are slow.
 * Thread-safe; never blocks.
 */
final class MemberReports {
    /**
     * The pause between two queries, as a multiple of the time that the member's test pings took. The pings therefore
     * leave a slow link mostly free.
     */
    private static final int REST_FACTOR = 3;

    /** An empty entry also passes a link that is too thin for the clients' writes, so a test sends this much. */
    private static final int LINK_TEST_BYTES = 96 << 10;

    /** @param overdue whether work was overdue when the request was sent */
    private record Report(long term, boolean overdue, long entryBytes, EstimateResponse response, long nanos) {}

    private record Stated(Condition condition, long nanos) {}

    private final MemberChanges raft;
    private final PeerCalls calls;
    private final Gossip gossip;
    private final HealthLimits limits;
    private final Clock clock;
    private final Map<Long, Report> reports = new ConcurrentHashMap<>();
    private final Map<Long, Stated> conditions = new ConcurrentHashMap<>();

    /** When each member's last call ended. There is no entry before the first call. */
    private final Map<Long, Long> endedNanos = new ConcurrentHashMap<>();

    private final Set<Long> asked = ConcurrentHashMap.newKeySet();

    MemberReports(MemberChanges raft, PeerCalls calls, Gossip gossip, HealthLimits limits, Clock clock) {
        this.gossip = gossip;
        this.raft = raft;
        this.calls = calls;
        this.limits = limits;
        this.clock = clock;
    }

    /** Returns a member's condition, unless it is out of date. */
    Condition condition(long member) {
        Stated stated = conditions.get(member);
        return stated != null && isRecent(stated.nanos())
                ? stated.condition()
                : Condition.unknown(gossip.placementOf(member));
    }

    /** Returns a member's estimate, or null if it has sent no recent one in this term. */
    MemberHealth.@Nullable Estimate estimate(long member, long term, long entryBytes) {
        Report last = reports.get(member);
        return last != null && last.term() == term && isRecent(last.nanos())
                ? new MemberHealth.Estimate(last.response(), last.overdue() && 2 * last.entryBytes() >= entryBytes)
                : null;
    }

    private boolean isRecent(long nanos) {
        return clock.nanoTime() - nanos <= limits.stall().toNanos();
    }

    /** Requests a new report from each member whose report is due. */
    void refresh(ClusterHealth health) {
        Stream.of(reports, conditions, endedNanos)
                .forEach(known -> known.keySet().retainAll(health.members().keySet()));
        boolean overdue = health.local().waitNanos() >= limits.delayMin().toNanos();
        for (long member : health.configuration().memberIds()) {
            if (health.leads() && member != health.ownId() && isDue(member, overdue) && asked.add(member)) {
                request(member, health, overdue);
            }
        }
    }

    /** A slow call is repeated soon, so that a single delay does not count against the leader for long. */
    private boolean isDue(long member, boolean overdue) {
        EstimateResponse last = lastResponse(member);
        long intervalNanos = limits.electionTimeout().toNanos();
        if (overdue || hasSlowCalls(last)) {
            long restNanos = Math.max(limits.delayMin().toNanos(), REST_FACTOR * last.getSampleNanos());
            intervalNanos = Math.min(intervalNanos, restNanos);
        }
        Long ended = endedNanos.get(member);
        return ended == null || clock.nanoTime() - ended >= intervalNanos;
    }

    private EstimateResponse lastResponse(long member) {
        Report report = reports.get(member);
        return report == null ? EstimateResponse.getDefaultInstance() : report.response();
    }

    private boolean hasSlowCalls(EstimateResponse response) {
        return limits.isClearlyBehind(response.getLeaderNanos(), response.getProposalNanos());
    }

    private void request(long member, ClusterHealth health, boolean overdue) {
        long entryBytes = overdue ? health.local().entryBytes() : 0;
        EstimateRequest.Builder request = EstimateRequest.newBuilder()
                .setLastIndex(raft.appendedIndex())
                .setEntryBytes(entryBytes)
                .setProposalBytes(proposalBytes())
                .setSlowCalls(hasSlowCalls(lastResponse(member)));
        long askedNanos = clock.nanoTime();
        calls.quickCall(
                        member,
                        PeerRequest.newBuilder()
                                .setEstimate(gossip.addTo(
                                        request, health.configuration().memberIds())),
                        limits.stall())
                .thenApply(PeerResponse::getEstimate)
                .whenComplete((response, failure) -> {
                    long now = clock.nanoTime();
                    if (failure == null) {
                        reports.put(
                                member,
                                new Report(
                                        health.leaderTerm(),
                                        overdue,
                                        entryBytes,
                                        withRoundTrip(response, now - askedNanos),
                                        now));
                        stated(member, response.getCondition());
                    }
                    endedNanos.put(member, now);
                    asked.remove(member);
                });
    }

    /**
     * Counts the call for a report among the calls between the follower and the leader, without the time that the
     * follower spent on its pings. The follower reports its own ping of the leader only with the next report, which
     * takes seconds on a congested link.
     *
     * <p>A pause of the follower delays the call too. The time is therefore kept below {@link HealthLimits#silenceMax},
     * at which a single follower can cause a leadership transfer.
     */
    private EstimateResponse withRoundTrip(EstimateResponse response, long callNanos) {
        long linkNanos = Math.min(
                callNanos - response.getProposalNanos(), limits.silenceMax().toNanos() - 1);
        return response.getCanLead()
                ? response.toBuilder()
                        .setLeaderNanos(Math.max(response.getLeaderNanos(), linkNanos))
                        .build()
                : response;
    }

    /** Returns the largest backlog of commands that any follower has reported. All of them then test with that size. */
    private long proposalBytes() {
        return reports.values().stream()
                .mapToLong(report -> report.response().getProposalBytes())
                .max()
                .orElse(0);
    }

    /**
     * Asks for the condition alone, which a member states without delay, and tests the link to the member. Completes with
     * whether the member has responded to both.
     */
    CompletableFuture<Boolean> requestCondition(long member, Duration timeout) {
        return calls.quickCall(member, PeerRequest.newBuilder().setTerm(TermRequest.getDefaultInstance()), timeout)
                .thenAccept(response -> stated(member, response.getTerm()))
                .thenCompose(stated -> calls.ping(member, LINK_TEST_BYTES, timeout))
                .handle((done, failure) -> failure == null);
    }

    private void stated(long member, TermResponse response) {
        Condition condition = Condition.of(response);
        gossip.reported(member, condition.placement());
        conditions.put(member, new Stated(condition, clock.nanoTime()));
    }
}
