package io.cairn.consensus.membership;

import static io.cairn.consensus.membership.MemberChangeExecutor.cause;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.MemberControl;
import io.cairn.consensus.MemberControl.MemberChange;
import io.cairn.consensus.MemberControl.MemberChangeException;
import io.cairn.consensus.MemberControl.MemberProgress;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.bootstrap.PeerUrls;
import io.cairn.consensus.health.ClusterHealth;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.peer.PeerCalls.PeerRefusalException;
import io.cairn.consensus.raft.AppliedIndex;
import io.cairn.consensus.raft.MemberChanges;
import io.cairn.consensus.raft.ReplicationState;
import io.cairn.protocol.MemberChangeRequest;
import io.cairn.protocol.MemberChangeResponse;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerResponse;
import io.cairn.store.cluster.ClusterState;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/**
 * Forwards membership changes from any peer to the leader and waits until they are visible locally.
 *
 * @param local the service that handles changes while this peer is the leader
 */
public record MemberCalls(
        long ownId,
        MemberChanges raft,
        Supplier<ClusterHealth> view,
        MemberService local,
        PeerCalls calls,
        AppliedIndex applied,
        Supplier<ClusterState> cluster,
        Clock clock,
        Scheduler scheduler)
        implements MemberControl {
    /** Same as etcd's request timeout: 5 s plus two election timeouts. */
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(7);

    /**
     * How long a request is retried. Retries stop before the request times out, so that a change that was never
     * submitted is not reported as having an unknown outcome.
     */
    private static final Duration RETRY_TIMEOUT = Duration.ofSeconds(6);

    private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);

    @Override
    public CompletableFuture<ClusterState> change(MemberChange change) {
        boolean cutOff = cutsOffThisPeer(change);
        CompletableFuture<Void> visible = callLeader(MemberMessages.request(change))
                .thenApply(MemberMessages::index)
                .thenCompose(index -> cutOff ? CompletableFuture.completedFuture(null) : applied.reach(index));
        return withTimeout(visible.thenApply(done -> cluster.get()));
    }

    @Override
    public CompletableFuture<Plan> plan(MemberChange change) {
        MemberChangeRequest dryRun = MemberChangeRequest.newBuilder()
                .setDryRun(MemberMessages.request(change))
                .build();
        return withTimeout(callLeader(dryRun).thenApply(MemberMessages::plan));
    }

    private <T> CompletableFuture<T> withTimeout(CompletableFuture<T> result) {
        return scheduler
                .withTimeout(result, REQUEST_TIMEOUT)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(translate(failure)));
    }

    @Override
    public List<MemberProgress> progress() {
        ClusterHealth health = view.get();
        if (!health.ready()) {
            return List.of();
        }
        return health.configuration().current().stream()
                .map(p -> new MemberProgress(
                        p.id(),
                        p.voter(),
                        health.member(p.id()).replication() != ReplicationState.UNREACHABLE,
                        p.id() == ownId ? raft.commit() : raft.commitOf(p.id())))
                .toList();
    }

    /**
     * Returns whether the change removes this peer or moves it to another address. This peer may then never receive the
     * entry with the change.
     */
    private boolean cutsOffThisPeer(MemberChange change) {
        if (change.id() != ownId) {
            return false;
        }
        if (change instanceof MemberChange.Update update) {
            String address = PeerUrls.address(update.peerUrls());
            return address != null && !raft.configuration().address(ownId).equals(Optional.of(address));
        }
        return change instanceof MemberChange.Remove || change instanceof MemberChange.Replace;
    }

    private CompletableFuture<MemberChangeResponse> callLeader(MemberChangeRequest change) {
        return sendWithRetries(change, clock.nanoTime() + RETRY_TIMEOUT.toNanos());
    }

    private CompletableFuture<MemberChangeResponse> sendWithRetries(MemberChangeRequest change, long deadline) {
        return send(change).thenApply(PeerResponse::getMemberChange).exceptionallyCompose(failure -> {
            if (!(cause(failure) instanceof PeerRefusalException) || clock.nanoTime() - deadline > 0) {
                return CompletableFuture.failedFuture(cause(failure));
            }
            Executor later = task -> scheduler.schedule(RETRY_INTERVAL, task);
            return CompletableFuture.supplyAsync(() -> change, later).thenCompose(c -> sendWithRetries(c, deadline));
        });
    }

    private CompletableFuture<PeerResponse> send(MemberChangeRequest change) {
        long leader = raft.leader();
        PeerRequest.Builder request = PeerRequest.newBuilder().setMemberChange(change);
        if (leader == ownId) {
            try {
                return local.handle(request.build()).thenApply(PeerResponse.Builder::build);
            } catch (PeerRefusalException refusal) {
                return CompletableFuture.failedFuture(refusal);
            }
        }
        return calls.call(leader, request, REQUEST_TIMEOUT);
    }

    private Throwable translate(Throwable failure) {
        Throwable cause = cause(failure);
        if (cause instanceof MemberChangeException || cause instanceof UnavailableException) {
            return cause;
        }
        boolean leaderless = cause instanceof PeerRefusalException && raft.leader() == 0;
        // After any other failure, the leader may have made the change, so the failure is reported as a timeout.
        return new UnavailableException(
                leaderless ? UnavailableException.Reason.NO_LEADER : UnavailableException.Reason.TIMED_OUT);
    }
}
