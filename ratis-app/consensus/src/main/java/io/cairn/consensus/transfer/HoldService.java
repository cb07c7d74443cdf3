package io.cairn.consensus.transfer;

import io.cairn.consensus.peer.PeerCalls.PeerRefusalException;
import io.cairn.consensus.peer.PeerService;
import io.cairn.consensus.raft.RaftState;
import io.cairn.consensus.snapshot.Blocking;
import io.cairn.consensus.transfer.OutgoingTransfer.TransferredSnapshot;
import io.cairn.protocol.HoldRequest;
import io.cairn.protocol.HoldResponse;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerResponse;
import io.cairn.protocol.Refusal;
import io.cairn.store.model.EntryId;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;

/**
 * Grants retention holds on the leader's Raft log. A peer that fetches a snapshot from a follower requests a hold,
 * because it will need the entries that follow that snapshot. Grants a hold only for a snapshot that the leader would
 * have sent itself.
 *
 * @param firstIndex the reader of the first index of the Raft log on disk, which returns 0 if there is no Raft log
 */
record HoldService(RaftState raft, Blocking.Call<Long> firstIndex, OutgoingTransfers outgoing)
        implements PeerService.Call {

    @Override
    public CompletableFuture<PeerResponse.Builder> handle(PeerRequest request) {
        HoldRequest hold = request.getHold();
        TransferredSnapshot transferred = new TransferredSnapshot(
                new EntryId(hold.getTerm(), hold.getIndex()), hold.getTotal(), hold.getSource());
        if (outgoing.isHeldFor(request.getSender(), transferred)) {
            outgoing.progressed(request.getSender(), transferred, hold.getReceived(), hold.getReused());
        } else {
            checkContinues(transferred.lastIncluded());
            outgoing.hold(request.getSender(), hold.getName(), transferred, hold.getMinIndex());
        }
        return CompletableFuture.completedFuture(PeerResponse.newBuilder().setHold(HoldResponse.getDefaultInstance()));
    }

    /** Rejects a snapshot that is not in this leader's history or that its Raft log does not continue from. */
    private void checkContinues(EntryId lastIncluded) {
        if (!raft.leadsReady()) {
            throw new PeerRefusalException(Refusal.Reason.NOT_LEADER, "not the leader");
        }
        if (lastIncluded.term() > raft.term() || lastIncluded.index() > raft.commit()) {
            throw new PeerRefusalException(Refusal.Reason.WRONG_TERM, lastIncluded + " is not known to be committed");
        }
        long first = readFirstIndex();
        // Ratis needs the previous entry's term to replicate, so the snapshot's last entry must be in the Raft log.
        if (first == 0 || first > lastIncluded.index()) {
            throw new PeerRefusalException(
                    Refusal.Reason.NOT_FOUND, "the Raft log begins at " + first + ", after " + lastIncluded);
        }
    }

    private long readFirstIndex() {
        try {
            return firstIndex.run();
        } catch (IOException e) {
            throw new PeerRefusalException(
                    Refusal.Reason.NOT_READY, "cannot read the first index of the Raft log: " + e.getMessage());
        }
    }
}
