package io.cairn.consensus.transfer;

import io.cairn.consensus.peer.PeerService;
import io.cairn.consensus.raft.RaftState;
import java.util.function.LongSupplier;

/** Gives the simulation the real, package-private {@link HoldService}. */
public final class SimulatedLogHolds {
    private SimulatedLogHolds() {}

    public static PeerService.Call service(RaftState raft, LongSupplier firstIndex, OutgoingTransfers outgoing) {
        return new HoldService(raft, firstIndex::getAsLong, outgoing);
    }
}
