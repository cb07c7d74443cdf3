package io.cairn.consensus.propose;

import io.cairn.consensus.peer.PeerCalls.PeerRefusalException;
import io.cairn.consensus.peer.PeerService;
import io.cairn.consensus.raft.ProposalTarget;
import io.cairn.consensus.raft.Proposed;
import io.cairn.consensus.raft.RefusedException;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.ProposeResponse;
import io.cairn.protocol.Refusal;
import io.cairn.store.batch.BatchCodec;
import io.cairn.store.command.Batch;
import io.cairn.store.model.CrashPoint;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Appends other peers' batches while this peer is the leader. Undecodable batches never reach the Raft log. */
public final class ProposeService implements PeerService.Call {
    private final ProposalTarget raft;
    private final BooleanSupplier raftLogFull;

    /** @param raftLogFull whether batches must be retried after a purge */
    public ProposeService(ProposalTarget raft, BooleanSupplier raftLogFull) {
        this.raft = raft;
        this.raftLogFull = raftLogFull;
    }

    @Override
    public CompletableFuture<PeerResponse.Builder> handle(PeerRequest request) {
        if (raftLogFull.getAsBoolean()) {
            throw new PeerRefusalException(Refusal.Reason.TOO_BUSY, "the Raft log is full");
        }
        long term = request.getPropose().getTerm();
        byte[] bytes = request.getPropose().getBatch().toByteArray();
        Proposed proposed = new Proposed(term, request.getPropose().getAfter(), decode(bytes), bytes);
        return raft.append(proposed).handle((done, failure) -> {
            if (failure instanceof RefusedException rejected) {
                throw new PeerRefusalException(reason(rejected.reason()), String.valueOf(rejected.getMessage()));
            }
            CrashPoint.BATCH_TAKEN.reached();
            return PeerResponse.newBuilder()
                    .setPropose(ProposeResponse.newBuilder()
                            .setTerm(term)
                            .setRoundTripNanos(raft.roundTripNanos(request.getSender())));
        });
    }

    private static Batch decode(byte[] bytes) {
        try {
            return BatchCodec.decode(java.nio.ByteBuffer.wrap(bytes));
        } catch (Exception e) {
            throw new PeerRefusalException(Refusal.Reason.INVALID, "unreadable batch: " + e.getMessage());
        }
    }

    private static Refusal.Reason reason(RefusedException.Reason reason) {
        return switch (reason) {
            case NOT_LEADER -> Refusal.Reason.NOT_LEADER;
            case WRONG_TERM -> Refusal.Reason.WRONG_TERM;
            case NOT_READY -> Refusal.Reason.NOT_READY;
            case TOO_BUSY -> Refusal.Reason.TOO_BUSY;
            case TOO_LARGE -> Refusal.Reason.INVALID;
        };
    }
}
