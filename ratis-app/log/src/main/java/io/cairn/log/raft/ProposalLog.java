package io.cairn.log.raft;

import io.cairn.statemachine.command.Batch;
import java.util.concurrent.CompletableFuture;

/** Accepts proposals on the leader. Thread-safe; never blocks. */
public interface ProposalLog {
    /** Raft's current term; 0 while there is no log. */
    long term();

    /** Raft id of the current leader, or 0 if unknown. */
    long leader();

    /**
     * Appends a batch to the local log. This peer must be the leader. Completes on append, before commit; fails with
     * {@link RefusedException}.
     *
     * @param term the term in which the proposer believes this peer is the leader
     * @param bytes the encoded batch
     */
    CompletableFuture<Void> append(long term, Batch batch, byte[] bytes);

    /** Appends the queued batches unless an entry is in flight. */
    void pump();
}
