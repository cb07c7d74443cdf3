package io.cairn.statemachine;

import io.cairn.common.Bytes;

/**
 * Executes the custom commands of an application that embeds Cairn. Its state is the store: its writes are applied in
 * log order on every peer, are included in snapshots and backups, and can be read and watched by clients.
 *
 * <p>Every peer runs every command in log order and must produce the same changes and result. {@link #apply} must
 * therefore depend only on its arguments, not on the clock, randomness, files, the network or mutable fields. Peers are
 * upgraded one at a time, so add a new command rather than change the meaning of an existing one.
 */
@FunctionalInterface
public interface StateMachine {
    /**
     * Runs one command on the apply thread, blocking all other writes in the cluster. Never called concurrently within
     * a peer.
     *
     * @param command as it was submitted
     * @return the result, delivered only to the submitter
     * @throws RuntimeException to reject the command without changes; must be thrown on every peer alike, and the
     *     submitter gets it as a cause. So does anything else that is thrown, except a {@link VirtualMachineError}: running
     *     out of heap or stack differs between peers, so it stops this peer
     */
    Bytes apply(Bytes command, Transaction transaction);
}
