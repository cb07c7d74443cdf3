package io.cairn.client.replica;

import io.cairn.client.LogRecord;
import io.cairn.common.Bytes;
import io.cairn.statemachine.Rejection;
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
     * <p>To refuse a command, throw a {@link Rejection} before changing anything, since changes are not undone.
     * Anything else that is thrown stops the replica, so that it never saves a state that lacks a command.
     *
     * @return the result for {@link LogReplica#submit}
     */
    Bytes apply(LogRecord command);

    /** Writes the whole state to the stream, which is buffered in memory. Commands and reads wait meanwhile. */
    void save(DataOutputStream out) throws IOException;

    /** Restores this newly created object from a saved state. Must read everything that {@link #save} wrote. */
    void load(DataInputStream in) throws IOException;

    /**
     * Identifies this state for the life of its log: a replica with another name refuses to open. Defaults to the class
     * name; override this method to keep the name when renaming the class.
     */
    default String name() {
        return getClass().getName();
    }

    /**
     * The version of this class, at least 1. Raise it whenever a command is added or its effect changes, or the saved
     * form does. Once a replica with a higher version has submitted a command or saved a snapshot, older replicas stop.
     */
    default int version() {
        return 1;
    }

    /**
     * Tells the state for which version the following commands were written. Called at the place in the log where the
     * version rises, and after {@link #load}. Older commands must keep the effect that they had.
     */
    default void activate(int version) {}
}
