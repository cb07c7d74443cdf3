package io.cairn.consensus.apply;

import io.cairn.store.command.Batch;

/**
 * This process's identity as a proposer.
 *
 * @param id Raft id of the data directory
 * @param incarnation the number of times that a peer was started on the directory
 * @param nonce a random number for this process
 */
public record ProposerIdentity(long id, long incarnation, long nonce) {
    /**
     * Returns whether a batch with this incarnation and nonce proves that another process has used this peer's id. That
     * is the case if the batch has a higher incarnation, or the same incarnation with a different nonce.
     */
    boolean isContradictedBy(long batchIncarnation, long batchNonce) {
        return batchIncarnation > incarnation || (batchIncarnation == incarnation && batchNonce != nonce);
    }

    /** Returns whether this process created the batch, as opposed to an earlier process on the same directory. */
    public boolean made(Batch batch) {
        return batch.origin() == id && batch.incarnation() == incarnation && batch.nonce() == nonce;
    }
}
