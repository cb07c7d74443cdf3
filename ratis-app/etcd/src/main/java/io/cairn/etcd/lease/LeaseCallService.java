package io.cairn.etcd.lease;

import io.cairn.log.UnavailableException;
import io.cairn.log.peer.PeerCalls.PeerRefusalException;
import io.cairn.log.peer.PeerService;
import io.cairn.log.proto.LeaseHandover;
import io.cairn.log.proto.LeaseRequest;
import io.cairn.log.proto.LeaseResponse;
import io.cairn.log.proto.PeerRequest;
import io.cairn.log.proto.PeerResponse;
import io.cairn.log.proto.Refusal;
import io.cairn.log.raft.LogState;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Handles lease requests forwarded by other peers while this peer is leader. */
public final class LeaseCallService implements PeerService.Call {
    private final Lessor keeper;
    private final LogState log;

    public LeaseCallService(Lessor keeper, LogState log) {
        this.keeper = keeper;
        this.log = log;
    }

    @Override
    public CompletableFuture<PeerResponse.Builder> handle(PeerRequest request) {
        if (request.getLease().hasHandover()) {
            return CompletableFuture.completedFuture(PeerResponse.newBuilder()
                    .setLease(handOver(request.getLease().getHandover())));
        }
        return answer(keeper, request.getLease())
                .thenApply(answer -> {
                    if (answer.getLeftCount() > 0) {
                        // The requesting peer waits until it has applied the response's index.
                        log.expediteCommit(request.getSender(), answer.getIndex());
                    }
                    return PeerResponse.newBuilder().setLease(answer);
                })
                .exceptionally(failure -> {
                    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                    throw cause instanceof UnavailableException
                            ? new PeerRefusalException(Refusal.Reason.NOT_LEADER, cause.getMessage())
                            : new CompletionException(cause);
                });
    }

    private LeaseResponse handOver(LeaseHandover question) {
        if (question.getLeaseCount() != question.getGrantedCount()) {
            throw new PeerRefusalException(Refusal.Reason.INVALID, "leases without a grant");
        }
        List<Long> left = keeper.handOver(question.getTerm(), question.getLeaseList(), question.getGrantedList());
        if (left == null) {
            throw new PeerRefusalException(Refusal.Reason.NOT_FOUND, "did not lead in term " + question.getTerm());
        }
        return LeaseResponse.newBuilder().addAllHanded(left).build();
    }

    /** Handles a request locally. Fails with {@link UnavailableException} if this peer is not the leader. */
    static CompletableFuture<LeaseResponse> answer(Lessor keeper, LeaseRequest request) {
        LeaseResponse.Builder answer = LeaseResponse.newBuilder();
        try {
            CompletableFuture<?> renewed = request.getRenewCount() == 0
                    ? CompletableFuture.completedFuture(null)
                    : keeper.renew(request.getRenewList()).thenAccept(answer::addAllRenewed);
            return renewed.thenCompose(done -> request.getLeftCount() == 0
                            ? CompletableFuture.completedFuture(null)
                            : keeper.left(request.getLeftList()).thenAccept(left -> add(answer, left)))
                    .thenApply(done -> answer.build());
        } catch (UnavailableException unavailable) {
            return CompletableFuture.failedFuture(unavailable);
        }
    }

    private static void add(LeaseResponse.Builder answer, Lessor.Answer found) {
        answer.setIndex(found.index());
        found.left().forEach(left -> answer.addKnown(left.known()).addLeft(left.seconds()));
    }
}
