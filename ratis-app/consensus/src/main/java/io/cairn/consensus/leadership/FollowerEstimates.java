package io.cairn.consensus.leadership;

import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.protocol.EstimateRequest;
import io.cairn.protocol.EstimateResponse;
import io.cairn.protocol.PeerRequest;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * What the other voters have last told the leader through their {@link EstimateService}. Each is asked once
 * in an election timeout, and sooner when an entry is overdue. Thread-safe; never blocks.
 */
final class FollowerEstimates {
    /** A follower rests this many times as long as its samples took, so that they leave a thin link mostly free. */
    private static final int REST_FACTOR = 3;

    /** A follower of version 1.0.0 gives no estimate. It is taken to be fast, or no leader would ever hand over to it. */
    private static final EstimateResponse ASSUMED =
            EstimateResponse.newBuilder().setCanLead(true).build();

    /** @param overdue whether an entry was overdue when the request was sent */
    private record Estimate(EstimateRequest request, boolean overdue, EstimateResponse response, long answeredNanos) {
        /** An estimate for an idle leader or for much smaller entries says nothing about the entries in flight. */
        boolean covers(long entryBytes) {
            return overdue && 2 * request.getEntryBytes() >= entryBytes;
        }

        boolean isDue(long nowNanos, long intervalNanos) {
            return nowNanos - answeredNanos >= Math.max(intervalNanos, REST_FACTOR * response.getSampleNanos());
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

    /** Call when the term or the leader has changed. */
    synchronized void clear() {
        estimates.clear();
    }

    /** Asks the followers whose turn it is. */
    synchronized void refresh(List<Long> followers, boolean overdue) {
        estimates.keySet().retainAll(followers);
        long now = clock.nanoTime();
        long interval = (overdue ? limits.delayMin() : limits.electionTimeout()).toNanos();
        for (long follower : followers) {
            Estimate last = estimates.get(follower);
            if ((last == null || last.isDue(now, interval)) && asked.add(follower)) {
                ask(follower, overdue);
            }
        }
    }

    /** The call avoids the quick connection, which the reads of a leader with a thin link keep clogged. */
    private void ask(long follower, boolean overdue) {
        EstimateRequest request = EstimateRequest.newBuilder()
                .setLastIndex(local.lastIndex())
                .setEntryBytes(overdue ? local.entryBytes() : 0)
                .setProposalBytes(proposalBytes())
                .build();
        calls.call(follower, PeerRequest.newBuilder().setEstimate(request), limits.stall())
                .handle((response, failure) -> {
                    if (failure == null) {
                        return response.getEstimate();
                    }
                    return EstimateService.isUnknownCall(failure) ? ASSUMED : EstimateResponse.getDefaultInstance();
                })
                .thenAccept(response -> answered(follower, new Estimate(request, overdue, response, clock.nanoTime())));
    }

    /** The commands of one follower's clients stand for all: the others then test their links with as many bytes. */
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

    /** The followers that respond, but need a leader that works before they can help to commit. */
    synchronized List<Long> catchingUp() {
        return estimates.entrySet().stream()
                .filter(estimate -> estimate.getValue().response().getCatchingUp())
                .map(Map.Entry::getKey)
                .toList();
    }

    /**
     * The followers that the leader is clearly behind, each with how long work has waited for the leader, in nanoseconds.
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
            } else if (limits.isClearlyBehind(response.getLeaderNanos(), response.getProposalNanos())) {
                faster.put(follower, response.getLeaderNanos());
            }
        });
        return faster;
    }
}
