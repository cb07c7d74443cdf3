package io.cairn.statemachine;

import io.cairn.common.Bytes;

/**
 * Read and write access to keys during a command. The command sees its own writes immediately. Other readers see them
 * after the command has returned.
 */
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
