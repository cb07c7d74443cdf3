package io.cairn.store.command;

import java.util.List;

/**
 * The ordered commands of one peer's clients, carried in a Raft log entry. Each (origin, incarnation, sequence) is
 * executed at most once, however often it appears in the Raft log.
 *
 * @param origin Raft ID of the proposing peer
 * @param incarnation the number of times that a peer has started on the origin's data directory. It never decreases
 * @param nonce random ID of the origin's process; two processes with the same incarnation indicate a cloned directory
 * @param sequence number of the batch within the incarnation, from 1
 */
public record Batch(long origin, long incarnation, long nonce, long sequence, List<Envelope> commands) {
    public Batch {
        commands = List.copyOf(commands);
    }

    /** Returns whether any command has the trait. */
    public boolean has(Trait trait) {
        for (Envelope sent : commands) {
            if (sent.command().terms().has(trait)) {
                return true;
            }
        }
        return false;
    }
}
