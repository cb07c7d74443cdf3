package io.cairn.consensus.simulation;

import io.cairn.store.model.EntryId;

/** What survives a crash of a peer. */
final class Disk {
    /** @param contents may be ahead of {@code lastIncluded}, since applying goes on while a snapshot is written */
    record Snapshot(EntryId lastIncluded, MemoryState.Contents contents) {
        @Override
        public String toString() {
            return "snapshot " + lastIncluded;
        }
    }

    final ModelRaftLog raftLog = new ModelRaftLog();
    long incarnation;
    long term;
    int vote;

    /** The newest one. */
    Snapshot snapshot = new Snapshot(EntryId.START, MemoryState.Contents.EMPTY);

    /** The store as it was last flushed. */
    MemoryState.Contents store = MemoryState.Contents.EMPTY;

    /** A snapshot that was received from another peer, before its install. */
    Snapshot incoming;
}
