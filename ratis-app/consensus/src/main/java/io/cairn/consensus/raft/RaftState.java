package io.cairn.consensus.raft;

import io.cairn.store.model.Configuration;

/** A peer's view of its Raft log and the current leader. Thread-safe; never blocks. */
public interface RaftState {
    /** Raft's current term; 0 while there is no Raft log. */
    long term();

    /** Raft id of the current leader, or 0 if unknown. */
    long leader();

    /** Whether this peer is the leader. After it has stepped down, {@link #leader} may still name it. */
    boolean leads();

    /** Whether this peer is the leader and has applied an entry of its term, so its commit index is up to date. */
    boolean leadsReady();

    /** Last index known here to be committed. */
    long commit();

    /**
     * On the leader: the last index that a follower may have committed before this peer; 0 if there is none. It may
     * never be committed if the term ends.
     */
    long earlyCommit();

    /** The latest configuration in the local Raft log, committed or not. */
    Configuration configuration();

    /** On the leader: notifies a follower as soon as the index is committed, because one of its clients is waiting. */
    void expediteCommit(long follower, long index);
}
