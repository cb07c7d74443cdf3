package io.cairn.log.snapshot;

import io.cairn.log.peer.PeerService;
import io.cairn.log.raft.LogState;
import java.util.function.LongSupplier;

/** Gives the simulation the real, package-private {@link HoldService}. */
public final class SimulatedLogHolds {
    private SimulatedLogHolds() {}

    public static PeerService.Call service(LogState log, LongSupplier firstIndex, OutgoingTransfers outgoing) {
        return new HoldService(log, firstIndex::getAsLong, outgoing);
    }
}
