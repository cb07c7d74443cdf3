package io.cairn.store.model;

/**
 * The position and revisions recorded in a store's files.
 *
 * @param lastEntry last entry in them
 * @param revision 1 before the first change
 * @param compactedRevision -1 before the first compaction
 */
public record StoredState(EntryId lastEntry, long revision, long compactedRevision) {}
