package io.cairn.consensus.snapshot;

import io.cairn.common.snapshot.CorruptSnapshotException;
import io.cairn.store.snapshot.Snapshot;
import java.util.concurrent.CompletableFuture;

/** What the sender of snapshots needs from the component that takes them. Thread-safe; never blocks. */
public interface SnapshotRequests {
    /** Reports a corrupt snapshot. The snapshot is no longer offered once it has been set aside. */
    void corruptionFound(Snapshot snapshot, CorruptSnapshotException found);

    /**
     * Reports that a peer is about to fetch the newest snapshot, and needs one at this index or later. Completes
     * once any new snapshot for it is taken.
     */
    CompletableFuture<?> wanted(long index);
}
