package io.cairn.statemachine;

import io.cairn.common.Bytes;
import io.cairn.common.NewRecord;
import io.cairn.common.Preview;
import io.cairn.common.TagCondition;
import java.time.Instant;

/**
 * The interface through which a {@link StateMachine} reads and changes data during one command or timer. All changes
 * take effect atomically.
 *
 * <pre>{@code
 * transaction.put(Bytes.utf8("reserved/1A"), Bytes.utf8("ana"));
 * transaction.append("reservations", Bytes.utf8("1A ana"));
 * transaction.schedule(Bytes.utf8("expire/1A"), transaction.time().plusSeconds(600));
 * }</pre>
 *
 * <p>The methods inherited from {@link MutableKeys} access keys that are private to the state machine. Clients cannot
 * read or write these keys, and the keys have no history. For the keys that clients use, see {@link #shared}.
 *
 * <p>A command whose changes exceed the memory limit of a Raft log entry is rejected as a whole, even if the command
 * catches the exception. A command also fails if it reads more than a sixth of that limit, whether or not it catches
 * the exception. For example, with a limit of 24 MiB, a command may read 4 MiB. Each read of a key counts 64 bytes in
 * addition to the key and its value.
 */
public interface Transaction extends MutableKeys {
    /**
     * Returns the keys of the key-value store, which clients read, write and watch. A put detaches its key from any
     * lease.
     */
    MutableKeys shared();

    /**
     * Appends a record to a log that clients can read and subscribe to.
     *
     * @return the record's position
     * @throws IllegalArgumentException unless the log's name has 1 to 255 bytes of UTF-8 and no control character
     * @throws Rejection if the record is larger than the log's retention allows
     */
    long append(String log, Bytes record);

    /**
     * Like {@link #append(String, Bytes)}, for a record with headers and tags.
     *
     * @throws Rejection also if the record has any, and the upgrade to Cairn 2.0 is not finalized
     */
    default long append(String log, NewRecord record) {
        throw new UnsupportedOperationException("this transaction has no headers and tags");
    }

    /**
     * Appends a record at a later time, and returns the ID of this delayed append.
     *
     * @throws Rejection if the record is larger than 1 MiB or than the log's retention allows, the cluster has ten million
     *     delayed appends, or the upgrade to Cairn 2.0 is not finalized
     */
    default long appendLater(String log, NewRecord record, Instant at) {
        throw new UnsupportedOperationException("this transaction cannot delay appends");
    }

    /** Removes a delayed append, unless it has been appended or cancelled. */
    default void cancelAppend(String log, long id) {
        throw new UnsupportedOperationException("this transaction cannot delay appends");
    }

    /**
     * Returns whether a condition holds, so that an append can depend on it. The records that this command has appended count.
     *
     * @throws IllegalArgumentException if the condition has an invalid name of a log
     * @throws Rejection if the upgrade to Cairn 2.0 is not finalized
     */
    default boolean holds(TagCondition condition) {
        throw new UnsupportedOperationException("this transaction has no tags");
    }

    /**
     * Erases the value, headers and tags of a record. Does nothing if the record is trimmed.
     *
     * @throws Rejection if the log has not reached the position, or the upgrade to Cairn 2.0 is not finalized
     */
    @Preview
    default void redact(String log, long position) {
        throw new UnsupportedOperationException("this transaction cannot redact");
    }

    /**
     * Returns the time of the command's Raft log entry, in whole milliseconds. The time is the same on every peer and
     * never decreases. Use it instead of the system clock.
     */
    Instant time();

    /**
     * Returns the name of the authenticated user who submitted the command. The name is empty if the submitter is not
     * authenticated. It is also empty in timers, and in commands that the embedding application submits.
     */
    @Override
    String user();

    /**
     * Returns the {@link StateMachine#version} that is active in the cluster. New embedded code must behave as the old
     * code did until the active version has been raised. For example, if version 2 adds a fee to transfers, the code
     * must charge the fee only when this method returns at least 2.
     */
    int version();

    /**
     * Schedules a timer, which calls {@link StateMachine#onTimer} once. The timer runs in a later Raft log entry whose
     * time is at or after {@code at}. This is normally the first such entry, but a backlog of due timers can take
     * several entries. The timer replaces any pending or failed timer with the same ID.
     *
     * <p>Timers are replicated. They are delayed while the cluster is down, has a CORRUPT alarm, or has suspended the
     * state machine. During a NOSPACE alarm, only timers that add data are delayed.
     *
     * @throws IllegalArgumentException if the ID is longer than 1,024 bytes
     */
    void schedule(Bytes id, Instant at);

    /** Removes a pending or failed timer if it exists. */
    void cancel(Bytes id);

    /**
     * Returns how many bytes of heap this call may use for the data that it decodes. The limit is derived from the
     * smallest {@code --memory-limit} in the cluster and is the same on every peer, so rejecting a command that exceeds
     * it is deterministic. Until the upgrade to Cairn 1.1 is finalized, the limit is {@link Long#MAX_VALUE}.
     */
    default long memoryLimit() {
        return Long.MAX_VALUE;
    }

    /**
     * Adds to a counter in the metric {@code cairn_machine_counted_total}. Each peer counts once if the call takes effect,
     * and not if it is rolled back or replayed. Counters are no part of the state, and start at 0 with the process.
     *
     * @param name 1 to 100 characters. Anyone who can read the metrics sees it.
     * @param amount at least 0
     * @throws IllegalArgumentException if an argument is out of range, or the call uses more than 64 names
     */
    @Preview
    default void count(String name, long amount) {}
}
