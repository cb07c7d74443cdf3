package io.cairn.log.apply;

import io.cairn.statemachine.FaultException;
import io.cairn.statemachine.command.Batch;

/**
 * This process's identity as a proposer.
 *
 * @param id Raft id of the data directory
 * @param incarnation the directory's start count
 * @param nonce a random number for this process
 */
public record OwnIdentity(long id, long incarnation, long nonce) {
    /** Stops this process if another one has the same identity, which means a data directory was copied. */
    void check(Batch batch) {
        if (batch.incarnation() > incarnation || (batch.incarnation() == incarnation && batch.nonce() != nonce)) {
            throw new FaultException("another process runs with this peer's identity: its data directory was copied");
        }
    }

    /** Whether this process created the batch, as opposed to an earlier one on the same directory. */
    public boolean made(Batch batch) {
        return batch.origin() == id && batch.incarnation() == incarnation && batch.nonce() == nonce;
    }
}
