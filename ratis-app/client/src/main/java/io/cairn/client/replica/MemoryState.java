package io.cairn.client.replica;

import io.cairn.client.LogRecord;
import io.cairn.common.Bytes;
import io.cairn.statemachine.Rejection;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;

/**
 * An in-memory object that a {@link LogReplica} builds from the commands of a log. An implementation need not be
 * thread-safe, because a replica makes one call at a time.
 *
 * <pre>{@code
 * final class Counter implements MemoryState {
 *     private long count;
 *
 *     public Bytes apply(LogRecord command) {
 *         count += Long.parseLong(command.value().text());
 *         return Bytes.utf8(Long.toString(count));
 *     }
 *
 *     public void save(DataOutputStream out) throws IOException { out.writeLong(count); }
 *     public void load(DataInputStream in) throws IOException { count = in.readLong(); }
 * }
 * }</pre>
 */
public interface MemoryState {
    /**
     * Applies the next command. All replicas must make the same change, so this method must depend only on the command
     * and this object. It must not use a clock, random numbers or I/O.
     *
     * <p>To reject a command, throw a {@link Rejection} before changing anything, because changes are not rolled back.
     * Any other exception or error stops the replica, so that the replica never saves a state that lacks a command.
     *
     * @return the result for {@link LogReplica#submit}
     */
    Bytes apply(LogRecord command);

    /**
     * Writes the whole state to the stream, which is buffered in memory. Commands and reads are blocked during this
     * call.
     */
    void save(DataOutputStream out) throws IOException;

    /**
     * Restores this newly created object from a saved state. This method must read everything that {@link #save} wrote.
     */
    void load(DataInputStream in) throws IOException;

    /**
     * Returns the name that identifies this state for the lifetime of its log. A replica with a different name fails to
     * open. The default is the class name. Override this method to keep the name when you rename the class.
     */
    default String name() {
        return getClass().getName();
    }

    /**
     * Returns the version of this class, from 1 to 999,999,999. Increase the version whenever you add a command, change
     * the effect of a command, or change the saved format. Once a replica with a higher version has submitted a command
     * or saved a snapshot, replicas with older versions stop.
     */
    default int version() {
        return 1;
    }

    /**
     * Notifies the state of the version for which the following commands were written. The replica calls this method at
     * the position in the log where the version increases, and after {@link #load}. Commands that were written for an
     * older version must keep their original effect.
     */
    default void activate(int version) {}
}
