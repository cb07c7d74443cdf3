package io.cairn.store.batch;

import io.cairn.store.model.EntryId;

/**
 * A Raft log entry that is ready to be applied.
 *
 * @param bytes the encoded size of the entry
 */
public record CommittedEntry(EntryId id, Entry contents, int bytes) {}
