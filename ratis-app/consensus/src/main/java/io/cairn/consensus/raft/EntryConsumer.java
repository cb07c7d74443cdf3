package io.cairn.consensus.raft;

import io.cairn.store.command.Entry;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.EntryId;

/** Receives log entries in order, each exactly once, on a single thread. */
public interface EntryConsumer {
    /**
     * An entry that holds batches, in order.
     *
     * @param bytes encoded size of the entry
     */
    void apply(EntryId entryId, Entry entry, int bytes);

    void configuration(EntryId entryId, Configuration configuration);

    /** An entry that changes nothing. */
    void advance(EntryId entryId);
}
