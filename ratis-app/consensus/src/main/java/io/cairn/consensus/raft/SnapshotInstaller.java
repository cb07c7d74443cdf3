package io.cairn.consensus.raft;

import io.cairn.store.model.Configuration;
import io.cairn.store.model.EntryId;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Supplies snapshots from other peers when the leader has purged entries that this peer needs. Thread-safe. */
public interface SnapshotInstaller {
    /**
     * Fetches and verifies a snapshot. Must not block.
     *
     * @param first the oldest entry that the leader still has; the snapshot leaves no gap before it
     * @param members the leader's configuration, because this peer's own may be too old to contain any of these members
     * @return the last entry of the snapshot, or null if the leader has none. The Raft log fails this future if it no
     *     longer needs a snapshot.
     */
    CompletableFuture<@Nullable EntryId> fetch(long leader, EntryId first, Configuration members);

    /** Replaces the store with the most recently fetched snapshot. The Raft log must be closed. Blocks. */
    void install() throws IOException;
}
