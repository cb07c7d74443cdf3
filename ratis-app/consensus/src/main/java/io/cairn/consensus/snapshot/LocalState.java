package io.cairn.consensus.snapshot;

import io.cairn.consensus.apply.ApplyProgress;
import io.cairn.consensus.directory.Provenance;
import io.cairn.store.ReplicatedState;
import io.cairn.store.model.EntryId;
import io.cairn.store.snapshot.SnapshotStore;
import java.io.IOException;
import java.util.function.LongSupplier;

/** This peer's state machine, how far the Raft log is applied to it, and its snapshots on disk. */
public record LocalState(
        ReplicatedState store,
        ApplyProgress progress,
        SnapshotStore snapshots,
        LongSupplier clusterId,
        Provenance provenance,
        Received received) {
    /** Makes the snapshot that was received from another peer this peer's state. */
    @FunctionalInterface
    public interface Received {
        /** Returns the ID of the entry that the Raft log continues from. The Raft log must be closed. */
        EntryId install() throws IOException;
    }

    SnapshotSchedule.ApplyPoint applied() {
        return new SnapshotSchedule.ApplyPoint(
                progress.lastIncluded(), progress.meter().bytes());
    }
}
