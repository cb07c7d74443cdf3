package io.cairn.consensus.transfer;

import io.cairn.common.snapshot.CorruptSnapshotException;
import io.cairn.consensus.snapshot.SnapshotRequests;
import io.cairn.store.snapshot.Snapshot;
import io.cairn.store.snapshot.SnapshotStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;

/** Records the snapshots that a sender could not send, and quarantines the corrupt ones. */
record Unsent(SnapshotStore snapshots, List<Long> wanted, List<String> corruptFiles) implements SnapshotRequests {
    Unsent(SnapshotStore snapshots) {
        this(snapshots, new CopyOnWriteArrayList<>(), new CopyOnWriteArrayList<>());
    }

    @Override
    public void corruptionFound(Snapshot snapshot, CorruptSnapshotException found) {
        corruptFiles.add(found.file());
        try {
            snapshots.quarantine(snapshot);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public CompletableFuture<?> wanted(long index) {
        wanted.add(index);
        return CompletableFuture.completedFuture(null);
    }
}
