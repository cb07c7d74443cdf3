package io.cairn.log.snapshot;

import io.cairn.log.apply.ApplyProgress;
import io.cairn.statemachine.snapshot.SnapshotStore;
import io.cairn.statemachine.store.Store;
import java.util.function.LongSupplier;

/** This peer's state machine, how far the log is applied to it, and its snapshots on disk. */
public record LocalState(Store store, ApplyProgress progress, SnapshotStore snapshots, LongSupplier clusterId) {
    SnapshotSchedule.ApplyPoint applied() {
        return new SnapshotSchedule.ApplyPoint(
                progress.lastIncluded(), progress.meter().bytes());
    }
}
