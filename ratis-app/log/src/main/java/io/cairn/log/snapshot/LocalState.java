package io.cairn.log.snapshot;

import io.cairn.log.apply.ApplyProgress;
import io.cairn.log.integrity.Provenance;
import io.cairn.statemachine.Position;
import io.cairn.statemachine.snapshot.SnapshotStore;
import io.cairn.statemachine.store.Store;
import java.io.IOException;
import java.util.function.LongSupplier;

/** This peer's state machine, how far the log is applied to it, and its snapshots on disk. */
public record LocalState(
        Store store,
        ApplyProgress progress,
        SnapshotStore snapshots,
        LongSupplier clusterId,
        Provenance provenance,
        Received received) {
    /** Makes the snapshot that was received from another peer this peer's state. */
    @FunctionalInterface
    public interface Received {
        /** Returns the position that the log continues from. The log must be closed. */
        Position install() throws IOException;
    }

    SnapshotSchedule.ApplyPoint applied() {
        return new SnapshotSchedule.ApplyPoint(
                progress.lastIncluded(), progress.meter().bytes());
    }
}
