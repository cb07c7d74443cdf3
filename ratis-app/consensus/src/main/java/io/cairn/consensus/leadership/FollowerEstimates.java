package io.cairn.consensus.leadership;

import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.protocol.EstimateRequest;
import io.cairn.protocol.EstimateResponse;
import io.cairn.protocol.PeerRequest;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The latest estimates that the leader has received from the {@link EstimateService} of each other voter. Each voter is
 * queried once per election timeout, and more often while an entry is overdue or the calls between the two are slow.
 * Thread-safe; never blocks.
 */
final class FollowerEstimates {
    /**
     * The minimum pause between two queries, as a multiple of the time that the follower's test pings took. The pings
     * therefore leave a slow link mostly free.
     */
    private static final int REST_FACTOR = 3;

    /**
     * The estimate for a follower of version 1.0.0, which reports none. Such a follower is assumed to be fast.
     * Otherwise, no leader would ever transfer leadership to it.
     */
    private static final EstimateResponse ASSUMED =
            EstimateResponse.newBuilder().setCanLead(true).build();

    /** @param overdue whether an entry was overdue when the request was sent */
    private record Estimate(EstimateRequest request, boolean overdue, EstimateResponse response, long answeredNanos) {
        /**
         * Returns whether this estimate applies to the entries in flight. It does not if it was made for an idle leader
         * or for much smaller entries.
         */
        boolean covers(long entryBytes) {
            return overdue && 2 * request.getEntryBytes() >= entryBytes;
        }

        boolean isDue(long nowNanos, Duration interval) {
            return nowNanos - answeredNanos >= Math.max(interval.toNanos(), REST_FACTOR * response.getSampleNanos());
        }
    }

    private final LocalProgress local;
    private final PeerCalls calls;
    private final LeadershipLimits limits;
    private final Clock clock;

    private final Map<Long, Estimate> estimates = new HashMap<>();
    private final Set<Long> asked = new HashSet<>();

    FollowerEstimates(LocalProgress local, PeerCalls calls, LeadershipLimits limits, Clock clock) {
        this.local = local;
        this.calls = calls;
        this.limits = limits;
        this.clock = clock;
    }

    /** Discards all estimates. Call when the term or the leader has changed. */
    synchronized void clear() {
        estimates.clear();
    }

    /** Requests a new estimate from each follower whose estimate is due. */
    synchronized void refresh(List<Long> followers, boolean overdue) {
        estimates.keySet().retainAll(followers);
        long now = clock.nanoTime();
        for (long follower : followers) {
            Estimate last = estimates.get(follower);
            if ((last == null || last.isDue(now, interval(last, overdue))) && asked.add(follower)) {
                ask(follower, overdue);
            }
        }
    }

    /** A slow call is repeated soon, so that a single delay does not count against the leader for long. */
    private Duration interval(Estimate last, boolean overdue) {
        return overdue || hasSlowCalls(last.response()) ? limits.delayMin() : limits.electionTimeout();
    }

    private boolean hasSlowCalls(EstimateResponse response) {
        return limits.isClearlyBehind(response.getLeaderNanos(), response.getProposalNanos());
    }

    /**
     * Requests an estimate. The call does not use the connection for quick calls, because read traffic congests that
     * connection if the leader has a slow link.
     */
    private void ask(long follower, boolean overdue) {
        EstimateRequest request = EstimateRequest.newBuilder()
                .setLastIndex(local.lastIndex())
                .setEntryBytes(overdue ? local.entryBytes() : 0)
                .setProposalBytes(proposalBytes())
                .build();
        long askedNanos = clock.nanoTime();
        calls.call(follower, PeerRequest.newBuilder().setEstimate(request), limits.stall())
                .handle((response, failure) -> {
                    if (failure == null) {
                        return withRoundTrip(response.getEstimate(), clock.nanoTime() - askedNanos);
                    }
                    return EstimateService.isUnknownCall(failure) ? ASSUMED : EstimateResponse.getDefaultInstance();
                })
                .thenAccept(response -> answered(follower, new Estimate(request, overdue, response, clock.nanoTime())));
    }

    /**
     * Counts the call for an estimate among the calls between the follower and the leader, without the time that the
     * follower spent on its pings. The follower reports its own ping of the leader only with the next estimate, which
     * takes seconds on a congested link.
     *
     * <p>A pause of the follower delays the call too. The time is therefore kept below {@link
     * LeadershipLimits#silenceMax}, at which a single follower can cause a leadership transfer.
     */
    private EstimateResponse withRoundTrip(EstimateResponse response, long callNanos) {
        if (!response.getCanLead()) {
            return response;
        }
        long linkNanos = Math.min(
                callNanos - response.getProposalNanos(), limits.silenceMax().toNanos() - 1);
        return response.toBuilder()
                .setLeaderNanos(Math.max(response.getLeaderNanos(), linkNanos))
                .build();
    }

    /**
     * Returns the largest backlog of commands that any follower has reported. All followers then test their links with
     * that many bytes.
     */
    private long proposalBytes() {
        return estimates.values().stream()
                .mapToLong(estimate -> estimate.response().getProposalBytes())
                .max()
                .orElse(0);
    }

    private synchronized void answered(long follower, Estimate estimate) {
        asked.remove(follower);
        estimates.put(follower, estimate);
    }

    /**
     * Returns the followers that respond but are still catching up. They cannot help to commit entries until a leader
     * has brought them up to date.
     */
    synchronized List<Long> catchingUp() {
        return estimates.entrySet().stream()
                .filter(estimate -> estimate.getValue().response().getCatchingUp())
                .map(Map.Entry::getKey)
                .toList();
    }

    /**
     * Returns the followers that would be clearly faster than the leader. Each is mapped to the time that work has
     * waited for the leader, in nanoseconds.
     *
     * @param pendingNanos how long the leader's oldest entry has waited to be applied
     */
    synchronized Map<Long, Long> faster(long pendingNanos) {
        long now = clock.nanoTime();
        long entryBytes = local.entryBytes();
        Map<Long, Long> faster = new HashMap<>();
        estimates.forEach((follower, estimate) -> {
            EstimateResponse response = estimate.response();
            if (!response.getCanLead()
                    || now - estimate.answeredNanos() > limits.stall().toNanos()) {
                return;
            }
            if (estimate.covers(entryBytes) && limits.isClearlyBehind(pendingNanos, response.getEntryNanos())) {
                faster.put(follower, pendingNanos);
            } else if (hasSlowCalls(response)) {
                faster.put(follower, response.getLeaderNanos());
            }
        });
        return faster;
    }
}
