package io.cairn.consensus.raft;

import java.util.concurrent.CompletableFuture;

/** Accepts proposals on the leader. Thread-safe; never blocks. */
public interface ProposalTarget {
    /** Returns the current Raft term, or 0 while there is no Raft log. */
    long term();

    /** Returns the Raft id of the current leader, or 0 if unknown. */
    long leader();

    /**
     * Appends a batch to the local Raft log. This peer must be the leader. The result completes when the batch is
     * appended, before it is committed. It fails with {@link RefusedException} if the batch is rejected.
     */
    CompletableFuture<Void> append(Proposed proposed);

    /** See {@link LeaderRaftLog#roundTripNanos}. */
    long roundTripNanos(long origin);

    /** Appends the queued batches that are due. */
    void pump();
}
