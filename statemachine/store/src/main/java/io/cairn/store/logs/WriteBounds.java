package io.cairn.store.logs;

/**
 * How the records of a chunk belong to writes. A writer learns only the sequence number of its last record, so a dead letter
 * must be traced to that record. The ordinals are stored.
 */
public enum WriteBounds {
    /** The chunk combines several writes, or was appended before cluster version 10. */
    UNKNOWN,
    /** A write begins with the chunk. */
    BEGINS,
    /** The chunk belongs to the same write as the chunk before it. */
    CONTINUES,
    /** Each record is a write of its own. */
    EACH_RECORD;

    /** Returns the bounds of a further chunk of the same append. */
    WriteBounds next() {
        return this == BEGINS ? CONTINUES : this;
    }
}
