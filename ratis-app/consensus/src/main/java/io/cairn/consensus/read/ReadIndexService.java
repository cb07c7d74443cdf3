package io.cairn.consensus.read;

import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.health.Condition;
import io.cairn.consensus.peer.PeerCalls.PeerRefusalException;
import io.cairn.consensus.peer.PeerService;
import io.cairn.consensus.raft.RaftState;
import io.cairn.protocol.BarrierResponse;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerRequest.CallCase;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.Refusal;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/** Serves other peers' read barriers: reports this peer's term and, on the leader, a read index. */
public final class ReadIndexService {
    private final RaftState raft;
    private final ReadIndex readIndex;
    private final Supplier<Condition> condition;

    /** @param condition this peer's condition, which is reported together with its term */
    public ReadIndexService(RaftState raft, ReadIndex readIndex, Supplier<Condition> condition) {
        this.raft = raft;
        this.readIndex = readIndex;
        this.condition = condition;
    }

    public void register(PeerService service) {
        service.serve(CallCase.TERM, this::term);
        service.serve(CallCase.BARRIER, this::barrier);
    }

    private CompletableFuture<PeerResponse.Builder> term(PeerRequest request) {
        return CompletableFuture.completedFuture(PeerResponse.newBuilder()
                .setTerm(condition
                        .get()
                        .toResponse()
                        .setRound(request.getTerm().getRound())
                        .setTerm(raft.term())));
    }

    private CompletableFuture<PeerResponse.Builder> barrier(PeerRequest request) {
        return readIndex
                .index(request.getSender(), request.getBarrier().getTerm())
                .thenApply(index -> {
                    // The requesting peer has to apply up to this index, so send it the commit now.
                    raft.expediteCommit(
                            request.getSender(), index, request.getBarrier().getSubscribedPrefixesList());
                    return PeerResponse.newBuilder()
                            .setBarrier(BarrierResponse.newBuilder().setIndex(index));
                })
                .exceptionally(failure -> {
                    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
                    throw cause instanceof UnavailableException
                            ? new PeerRefusalException(Refusal.Reason.NOT_LEADER, String.valueOf(cause.getMessage()))
                            : new CompletionException(cause);
                });
    }
}
