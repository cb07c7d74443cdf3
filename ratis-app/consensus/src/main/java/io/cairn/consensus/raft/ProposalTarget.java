package io.cairn.consensus.raft;

import java.util.concurrent.CompletableFuture;

/** Accepts proposals on the leader. Thread-safe; never blocks. */
public interface ProposalTarget {
    /** Raft's current term; 0 while there is no Raft log. */
    long term();

    /** Raft id of the current leader, or 0 if unknown. */
    long leader();

    /**
     * Appends a batch to the local Raft log. This peer must be the leader. Completes on append, before commit; fails
     * with {@link RefusedException}.
     */
    CompletableFuture<Void> append(Proposed proposed);

    /** See {@link LeaderRaftLog#roundTripNanos}. */
    long roundTripNanos(long origin);

    /** Appends the queued batches that are due. */
    void pump();
}
