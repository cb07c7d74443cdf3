package io.cairn.client.replica;

import io.cairn.client.LogRecord;
import io.cairn.common.Bytes;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * An object on the heap that a {@link LogReplica} builds from the commands of a log. It need not be thread-safe: a
 * replica makes one call at a time.
 */
public interface MemoryState {
    /**
     * Applies the next command. All replicas must make the same change, so use nothing but the command and this object:
     * no clock, random numbers or I/O.
     *
     * <p>To refuse a command, throw a {@link RuntimeException} before changing anything, since changes are not undone. An
     * {@link Error} stops the replica.
     *
     * @return the result for {@link LogReplica#submit}
     */
    Bytes apply(LogRecord command);

    /** Writes the whole state to the stream, which is buffered in memory. Commands and reads wait meanwhile. */
    void save(DataOutputStream out) throws IOException;

    /** Restores this newly created object from a saved state. Must read everything that {@link #save} wrote. */
    void load(DataInputStream in) throws IOException;
}
