package io.cairn.store.model;

/**
 * The last applied entry and the revisions recorded in a store's files.
 *
 * @param lastEntry the ID of the last entry that the files include
 * @param revision 1 before the first change
 * @param compactedRevision -1 before the first compaction
 */
public record StoredState(EntryId lastEntry, long revision, long compactedRevision) {}
