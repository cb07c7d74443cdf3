package io.cairn.statemachine;

import io.cairn.common.Bytes;
import io.cairn.common.Preview;
import java.time.Instant;

/**
 * What a {@link StateMachine} can read and change in one command. All changes take effect together, or none does.
 *
 * <p>The keys of this interface are private to the state machine: no client can read or write them, and they have no
 * history. A command whose changes exceed the memory limit of a Raft log entry is rejected as a whole, even if it
 * catches the exception. One that reads more than a sixth of that limit fails likewise.
 */
public interface Transaction extends MutableKeys {
    /** The keys of the key-value store, which clients read, write and watch. A put detaches its key from any lease. */
    MutableKeys shared();

    /**
     * Appends a record to a log that clients can read and follow.
     *
     * @return the record's position
     * @throws IllegalArgumentException unless the name has 1 to 255 bytes of UTF-8 and no control character
     */
    long append(String log, Bytes record);

    /** The time of the command's Raft log entry, in whole milliseconds. The same on every peer; never decreases. */
    Instant time();

    /**
     * The authenticated user who submitted the command. Empty if the submitter is not authenticated, for commands of
     * the embedding program, and for timers.
     */
    String user();

    /**
     * The {@link StateMachine#version} that is active in the cluster. New embedded code must behave as the old code did
     * until the active version has been raised.
     */
    int version();

    /**
     * Schedules one call of {@link StateMachine#onTimer}, in the first later Raft log entry whose time is not before
     * {@code at}. Replaces any pending or failed timer with the same id. Timers are replicated, and are delayed while the cluster is
     * down, has a CORRUPT alarm or has suspended the state machine. Under NOSPACE, only a timer that adds data is
     * delayed.
     *
     * @throws IllegalArgumentException if the id has more than 1,024 bytes
     */
    void schedule(Bytes id, Instant at);

    /** Removes a pending or failed timer if it exists. */
    void cancel(Bytes id);

    /**
     * How many bytes of heap this call may keep for the data that it decodes. The limit follows from the smallest {@code --memory-limit} in the
     * cluster and is the same on every peer, so a command may be rejected because of it. Until the upgrade to Cairn 1.1 is finalized, it is
     * {@link Long#MAX_VALUE}.
     */
    @Preview
    default long memoryLimit() {
        return Long.MAX_VALUE;
    }
}
