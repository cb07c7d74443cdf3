package io.cairn.consensus.snapshot;

import io.cairn.consensus.apply.ApplyProgress;
import io.cairn.consensus.directory.CopySources;
import io.cairn.consensus.raft.CatchUpCosts;
import io.cairn.store.ReplicatedState;
import io.cairn.store.model.EntryId;
import io.cairn.store.snapshot.Snapshot;
import io.cairn.store.snapshot.SnapshotStore;
import java.io.IOException;
import java.time.Duration;
import java.util.function.LongSupplier;

/** This peer's store, its progress in applying the Raft log, and its snapshots on disk. */
public record LocalState(
        ReplicatedState store,
        ApplyProgress progress,
        SnapshotStore snapshots,
        LongSupplier clusterId,
        CopySources copySources,
        Received received)
        implements CatchUpCosts {
    /**
     * The part of an install that does not depend on its size: a new snapshot on the sender, and reopening the store
     * and Ratis.
     */
    static final Duration INSTALL_OVERHEAD = Duration.ofMillis(400);

    /** The approximate throughput of a gigabit link or a cloud disk. */
    private static final long INSTALL_BYTES_PER_SECOND = 100L << 20;

    /** Installs the snapshot that was received from another peer. */
    @FunctionalInterface
    public interface Received {
        /** Returns the ID of the entry that the Raft log continues from. The Raft log must be closed. */
        EntryId publish() throws IOException;
    }

    @Override
    public Duration replayTime(long entries) {
        return progress.meter().replayTime(entries);
    }

    @Override
    public Duration installTime() {
        Snapshot newest = snapshots.newest();
        return INSTALL_OVERHEAD.plus(
                Duration.ofSeconds(newest == null ? 0 : newest.bytes()).dividedBy(INSTALL_BYTES_PER_SECOND));
    }

    SnapshotSchedule.ApplyPoint applied() {
        return new SnapshotSchedule.ApplyPoint(
                progress.lastIncluded(), progress.meter().bytes());
    }
}
