package io.cairn.consensus.node;

import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.propose.Proposer;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Gives the simulation the real, package-private admission rules. */
public final class SimulatedAdmission {
    private SimulatedAdmission() {}

    public static Proposer.Admission of(
            BooleanSupplier raftLogFull,
            LongSupplier clusterCommit,
            LongSupplier applied,
            BooleanSupplier installing,
            Clock clock) {
        return new WriteAdmission(
                () -> true, raftLogFull, new ReplicaLag(clusterCommit, applied, installing, clock)::entries, clock);
    }
}
