package io.cairn.consensus.raft;

import io.cairn.store.model.EntryId;

/**
 * Receives committed entries. Unless noted otherwise, methods are called on the apply thread in Raft log order. An
 * exception from an apply method stops the process.
 */
public interface CommitListener extends EntryConsumer {
    /** Returns the last entry received, or {@link EntryId#START} before the first. Thread-safe and lock-free. */
    EntryId delivered();

    PurgeLimit purgeLimit();

    /**
     * Reports that a snapshot has replaced the store. The Raft log is still closed, and then delivers the entries after the
     * purge limit. May be called on any thread.
     */
    void installed();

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
