package io.cairn.consensus.simulation;

import io.cairn.consensus.raftmodel.ModelRaftLog;
import io.cairn.store.model.EntryId;

/** The state that survives the crash of a peer. */
final class Disk {
    /** @param contents may be ahead of {@code lastIncluded}, since the peer keeps applying entries during a snapshot */
    record Snapshot(EntryId lastIncluded, MemoryState.Contents contents) {
        @Override
        public String toString() {
            return "snapshot " + lastIncluded;
        }
    }

    final ModelRaftLog raftLog = new ModelRaftLog();
    long incarnation;

    /** The newest snapshot. */
    Snapshot snapshot = new Snapshot(EntryId.START, MemoryState.Contents.EMPTY);

    /** The store as it was last flushed. */
    MemoryState.Contents store = MemoryState.Contents.EMPTY;

    /** A snapshot that was received from another peer, before its install. */
    Snapshot incoming;
}
