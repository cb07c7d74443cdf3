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
    /** Returns the last entry received, or {@link EntryId#START} before the first. Thread-safe and lock-free. */
    EntryId delivered();

    /**
     * Returns the purge limit that was last reported to the Raft log. It never decreases. Thread-safe and lock-free.
     */
    EntryId reported();

    /** Reports the new purge limit to the Raft log: the last entry of a finished snapshot. */
    EntryId report();

    /**
     * Fetches a snapshot because the leader has purged entries that this peer needs. May be called on any thread, and
     * must not block.
     *
     * @param first the oldest entry that the leader still has
     * @param members the leader's configuration, because this peer's own may be too old to contain any of these members
     * @return the last entry of the verified snapshot, or null if the leader has none. The Raft log fails this future
     *     if it no longer needs a snapshot.
     */
    CompletableFuture<@Nullable EntryId> fetch(long leader, EntryId first, Configuration members);

    /**
     * Installs the most recently fetched snapshot. The Raft log is closed meanwhile, and then delivers the entries
     * after {@link #reported}. May be called on any thread, and may block.
     */
    void install() throws IOException;

    /**
     * Reports that the leader or the term changed, or the leader became ready. Called under Ratis' locks, so any work
     * must run on another thread.
     */
    void leadershipChanged();

    /**
     * Reports that the Ratis division has closed or that its Raft log has failed. The process must stop. May be called
     * on any thread.
     */
    void failed(String what, Throwable cause);
}
