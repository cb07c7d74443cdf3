package io.cairn.log.raft;

import io.cairn.statemachine.Configuration;
import io.cairn.statemachine.Position;
import io.cairn.statemachine.command.Entry;

/** Receives log entries in order, each exactly once, on a single thread. */
public interface EntryConsumer {
    /**
     * An entry that holds batches, in order.
     *
     * @param bytes encoded size of the entry
     */
    void apply(Position position, Entry entry, int bytes);

    void configuration(Position position, Configuration configuration);

    /** An entry that changes nothing. */
    void advance(Position position);
}
