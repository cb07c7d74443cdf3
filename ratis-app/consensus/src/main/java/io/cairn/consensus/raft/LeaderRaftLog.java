package io.cairn.consensus.raft;

import io.cairn.store.command.Entry;
import java.util.concurrent.CompletableFuture;

/** Entry-level access to the leader's Raft log. Thread-safe; never blocks. */
public interface LeaderRaftLog {
    /** Raft's current term; 0 while there is no Raft log. */
    long term();

    /** Raft id of the current leader, or 0 if unknown. */
    long leader();

    /**
     * On the leader: how long a write through the given peer, which may be the leader, spends on the network. 0 if it
     * is unknown.
     */
    long roundTripNanos(long peer);

    /**
     * Appends one entry to the local Raft log. This peer must be the leader.
     *
     * @param term the term in which the proposers believe this peer is the leader
     * @param bytes the encoded entry
     * @return a future that completes, normally or not, when the entry is no longer in flight; does not imply it was
     *     executed
     */
    CompletableFuture<?> append(long term, Entry entry, byte[] bytes) throws RefusedException;
}
