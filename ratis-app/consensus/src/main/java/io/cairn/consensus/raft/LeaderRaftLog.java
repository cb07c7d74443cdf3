package io.cairn.consensus.raft;

import io.cairn.store.batch.Entry;
import java.util.concurrent.CompletableFuture;

/** Entry-level access to the leader's Raft log. Thread-safe; never blocks. */
public interface LeaderRaftLog {
    /** Returns the current Raft term, or 0 while there is no Raft log. */
    long term();

    /** Returns the Raft id of the current leader, or 0 if unknown. */
    long leader();

    /**
     * Returns how long a write through the given peer spends on the network, or 0 if that is unknown. The peer may be
     * the leader itself. Call on the leader.
     */
    long roundTripNanos(long peer);

    /**
     * Appends one entry to the local Raft log. This peer must be the leader.
     *
     * @param term the term in which the proposers believe this peer is the leader
     * @param bytes the encoded entry
     * @return a future that completes, normally or not, when the entry is no longer in flight. Completion does not
     *     imply that the entry was executed.
     */
    CompletableFuture<?> append(long term, Entry entry, byte[] bytes) throws RefusedException;
}
