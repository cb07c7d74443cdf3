package io.cairn.statemachine;

import io.cairn.common.Bytes;

/** Keys that a command may change. The command reads its own writes; other readers see them after it returns. */
public interface MutableKeys extends Keys {
    /**
     * Writes a key.
     *
     * @throws IllegalArgumentException if the key is empty
     */
    void put(Bytes key, Bytes value);

    /** Deletes a key if it exists. */
    void delete(Bytes key);
}
