package io.cairn.log.propose;

import io.cairn.log.peer.PeerCalls.PeerRefusalException;
import io.cairn.log.peer.PeerService;
import io.cairn.log.proto.PeerRequest;
import io.cairn.log.proto.PeerResponse;
import io.cairn.log.proto.ProposeResponse;
import io.cairn.log.proto.Refusal;
import io.cairn.log.raft.ProposalLog;
import io.cairn.log.raft.Proposed;
import io.cairn.log.raft.RefusedException;
import io.cairn.statemachine.CrashPoint;
import io.cairn.statemachine.command.Batch;
import io.cairn.statemachine.command.BatchCodec;
import java.util.concurrent.CompletableFuture;

/** Appends other peers' batches while this peer is the leader. Undecodable batches never reach the log. */
public final class ProposeService implements PeerService.Call {
    private final ProposalLog log;

    public ProposeService(ProposalLog log) {
        this.log = log;
    }

    @Override
    public CompletableFuture<PeerResponse.Builder> handle(PeerRequest request) {
        long term = request.getPropose().getTerm();
        byte[] bytes = request.getPropose().getBatch().toByteArray();
        Proposed proposed = new Proposed(term, request.getPropose().getAfter(), decode(bytes), bytes);
        return log.append(proposed).handle((done, failure) -> {
            if (failure instanceof RefusedException rejected) {
                throw new PeerRefusalException(reason(rejected.reason()), String.valueOf(rejected.getMessage()));
            }
            CrashPoint.BATCH_TAKEN.reached();
            return PeerResponse.newBuilder()
                    .setPropose(ProposeResponse.newBuilder()
                            .setTerm(term)
                            .setRoundTripNanos(log.roundTripNanos(request.getSender())));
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
