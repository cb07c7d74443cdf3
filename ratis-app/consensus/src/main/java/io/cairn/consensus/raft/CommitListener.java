package io.cairn.consensus.raft;

import io.cairn.store.model.Configuration;
import io.cairn.store.model.EntryId;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Receives committed entries. Unless noted otherwise, methods are called on the apply thread in Raft log order. An
 * exception from an apply method stops the process.
 */
public interface CommitListener extends EntryConsumer {
    /** The last entry received, {@link EntryId#START} before the first. Any thread; lock-free. */
    EntryId delivered();

    /** The purge limit last reported to the Raft log; never decreases. Thread-safe and lock-free. */
    EntryId reported();

    /** Reports the new purge limit to the Raft log: the last entry of a finished snapshot. */
    EntryId report();

    /**
     * Fetches a snapshot because the leader has purged entries that this peer needs. Any thread; must not block.
     *
     * @param first the oldest entry that the leader still has
     * @param members the leader's configuration; this peer's own may be too old to know any of these members
     * @return the last entry of the verified snapshot, or null if the leader has none. The Raft log fails this future
     *     if it no longer needs a snapshot.
     */
    CompletableFuture<@Nullable EntryId> fetch(long leader, EntryId first, Configuration members);

    /**
     * Installs the most recently fetched snapshot. The Raft log is closed meanwhile, and then delivers the entries
     * after {@link #reported}. Any thread; blocks.
     */
    void install() throws IOException;

    /** The leader or term changed, or the leader became ready. Called under Ratis' locks, so hand off any work. */
    void leadershipChanged();

    /** The Ratis division has closed, or its Raft log failed: the process must stop. Any thread. */
    void failed(String what, Throwable cause);
}
