package io.cairn.consensus.raft;

import io.cairn.store.batch.Entry;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.EntryId;

/** Receives Raft log entries in order, each exactly once, on a single thread. */
public interface EntryConsumer {
    /**
     * Receives an entry that holds batches, to be applied in order.
     *
     * @param bytes encoded size of the entry
     */
    void apply(EntryId entryId, Entry entry, int bytes);

    void configuration(EntryId entryId, Configuration configuration);

    /** Receives an entry that changes nothing. */
    void advance(EntryId entryId);
}
