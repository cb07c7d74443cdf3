package io.cairn.store.model;

import io.cairn.common.snapshot.SnapshotInfo;

/**
 * The term and index of a Raft log entry, such as the last entry applied or covered by a snapshot.
 *
 * @param term term of the entry at the index; 0 only at the start
 * @param index the index of the entry, from 1; 0 means before the first entry
 */
public record EntryId(long term, long index) implements Comparable<EntryId> {
    public static final EntryId START = new EntryId(0, 0);

    /** Returns the last entry that a snapshot is guaranteed to include. */
    public static EntryId lastOf(SnapshotInfo snapshot) {
        return new EntryId(snapshot.term(), snapshot.index());
    }

    @Override
    public int compareTo(EntryId other) {
        return Long.compare(index, other.index);
    }

    @Override
    public String toString() {
        return "(t:" + term + ", i:" + index + ")";
    }
}
