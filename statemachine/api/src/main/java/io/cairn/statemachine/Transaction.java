package io.cairn.statemachine;

import io.cairn.common.Bytes;
import java.time.Instant;

/**
 * What a {@link StateMachine} can read and change in one command. All changes take effect together, or none does.
 *
 * <p>Its keys are the machine's own: no client can read or write them, and they have no history. A command that changes
 * more than a log entry may hold in memory is rejected as a whole, even if it catches the exception.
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

    /** The time of the command's log entry, in whole milliseconds. The same on every peer; never decreases. */
    Instant time();

    /** The authenticated user who submitted the command. Empty without one, for an embedding program, and for timers. */
    String user();

    /**
     * The {@link StateMachine#version} that is active in the cluster. New code must behave as the old code did until
     * this has been raised.
     */
    int version();

    /**
     * Has {@link StateMachine#onTimer} called once, with the first later log entry whose time is not before {@code at}.
     * Replaces a timer with the same id. Timers are replicated, and are late while the cluster is down or has an alarm.
     */
    void schedule(Bytes id, Instant at);

    /** Removes a timer if it exists. */
    void cancel(Bytes id);
}
