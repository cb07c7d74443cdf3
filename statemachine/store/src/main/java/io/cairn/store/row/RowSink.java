package io.cairn.store.row;

import org.jspecify.annotations.Nullable;

/** Receives the rows that an entry writes. */
@FunctionalInterface
public interface RowSink {
    /** Writes a row, or deletes it if the value is null. */
    void put(Family family, byte[] key, byte @Nullable [] value);
}
