package io.cairn.server.etcd.lease;

import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.peer.PeerCalls.PeerRefusalException;
import io.cairn.consensus.peer.PeerService;
import io.cairn.consensus.raft.RaftState;
import io.cairn.protocol.LeaseHandover;
import io.cairn.protocol.LeaseRequest;
import io.cairn.protocol.LeaseResponse;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.Refusal;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Handles lease requests forwarded by other peers while this peer is leader. */
record LeaseCallService(Lessor lessor, RaftState raft) implements PeerService.Call {

    @Override
    public CompletableFuture<PeerResponse.Builder> handle(PeerRequest request) {
        if (request.getLease().hasHandover()) {
            return CompletableFuture.completedFuture(PeerResponse.newBuilder()
                    .setLease(handOver(request.getLease().getHandover())));
        }
        return execute(lessor, request.getLease())
                .thenApply(response -> {
                    if (response.getLeftCount() > 0) {
                        // The requesting peer waits until it has applied the response's index.
                        raft.expediteCommit(request.getSender(), response.getIndex(), List.of());
                    }
                    return PeerResponse.newBuilder().setLease(response);
                })
                .exceptionally(failure -> {
                    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                    throw cause instanceof UnavailableException unavailable
                            ? new PeerRefusalException(
                                    Refusal.Reason.NOT_LEADER, String.valueOf(unavailable.getMessage()))
                            : new CompletionException(cause);
                });
    }

    private LeaseResponse handOver(LeaseHandover handover) {
        if (handover.getLeaseCount() != handover.getGrantedCount()) {
            throw new PeerRefusalException(Refusal.Reason.INVALID, "leases without a grant");
        }
        List<Long> left = lessor.handOver(handover.getTerm(), handover.getLeaseList(), handover.getGrantedList());
        if (left == null) {
            throw new PeerRefusalException(Refusal.Reason.NOT_FOUND, "did not lead in term " + handover.getTerm());
        }
        return LeaseResponse.newBuilder().addAllHanded(left).build();
    }

    /** Handles a request locally. Fails with {@link UnavailableException} if this peer is not the leader. */
    static CompletableFuture<LeaseResponse> execute(Lessor lessor, LeaseRequest request) {
        LeaseResponse.Builder response = LeaseResponse.newBuilder();
        try {
            CompletableFuture<?> renewed = request.getRenewCount() == 0
                    ? CompletableFuture.completedFuture(null)
                    : lessor.renew(request.getRenewList()).thenAccept(response::addAllRenewed);
            return renewed.thenCompose(done -> request.getLeftCount() == 0
                            ? CompletableFuture.completedFuture(null)
                            : lessor.left(request.getLeftList()).thenAccept(left -> add(response, left)))
                    .thenApply(done -> response.build());
        } catch (UnavailableException unavailable) {
            return CompletableFuture.failedFuture(unavailable);
        }
    }

    private static void add(LeaseResponse.Builder response, Lessor.TimesToLive found) {
        response.setIndex(found.index());
        found.left().forEach(left -> response.addKnown(left.known()).addLeft(left.seconds()));
    }
}
