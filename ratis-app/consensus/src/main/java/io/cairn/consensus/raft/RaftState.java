package io.cairn.consensus.raft;

import io.cairn.store.model.Configuration;
import java.util.List;

/** A peer's view of its Raft log and the current leader. Thread-safe; never blocks. */
public interface RaftState {
    /** Returns the current Raft term, or 0 while there is no Raft log. */
    long term();

    /** Returns the Raft id of the current leader, or 0 if unknown. */
    long leader();

    /** Returns whether this peer is the leader. After it has stepped down, {@link #leader} may still name it. */
    boolean leads();

    /**
     * Returns whether this peer is the leader and has applied an entry of its term, which means that its commit index
     * is up to date.
     */
    boolean leadsReady();

    /** Returns the last index that this peer knows to be committed. */
    long commit();

    /**
     * Returns the last index that a follower may have committed early, without waiting for this leader to commit it, or
     * 0 if there is none. This is an upper bound, so that entry may never be committed if the term ends. Call on the
     * leader.
     */
    long earlyCommit();

    /** Returns the latest configuration in the local Raft log, committed or not. */
    Configuration configuration();

    /**
     * Notifies a follower as soon as the index is committed, because one of its clients is waiting. Call on the leader.
     *
     * @param subscribedPrefixes see {@link io.cairn.consensus.ReadBarrier#heartbeat}; empty for any other client
     */
    void expediteCommit(long follower, long index, List<String> subscribedPrefixes);
}
