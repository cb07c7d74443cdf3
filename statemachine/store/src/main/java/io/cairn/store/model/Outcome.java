package io.cairn.store.model;

import io.cairn.common.Bytes;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a command, computed identically on every peer. */
public sealed interface Outcome {
    /**
     * The value that an outcome has instead of a sequence number before {@link ClusterVersion#V1_1}. At older versions,
     * sessions and idempotency keys cannot store sequence numbers.
     */
    long NO_SEQUENCE = -1;

    /** Returns the store's revision after the command (inside a transaction: after the operation). */
    long revision();

    /** An outcome that any write can have, and that a client gets as an error. This attempt has changed nothing. */
    sealed interface Failure extends Outcome {}

    /** The result of a command that is no operation on the users' data. No session stores it. */
    sealed interface Control extends Outcome {}

    /**
     * The result of a put.
     *
     * @param previous the previous key-value, if requested and the key existed
     */
    record Put(long revision, @Nullable KeyValue previous) implements Outcome {}

    /**
     * The result of a delete.
     *
     * @param previous the deleted keys as they were, in key order, if requested
     */
    record Deleted(long revision, long deleted, List<KeyValue> previous) implements Outcome {}

    /**
     * The result of a range read.
     *
     * @param more whether the limit truncated the result
     * @param count number of live keys in the range at that revision, ignoring limit and filters
     */
    record Range(long revision, List<KeyValue> kvs, boolean more, long count) implements Outcome {}

    /**
     * The result of a transaction.
     *
     * @param outcomes the outcomes of the operations of the branch taken, in order
     */
    record Txn(long revision, boolean succeeded, List<Outcome> outcomes) implements Outcome {}

    record Compacted(long revision) implements Control {}

    /**
     * The result of an append.
     *
     * @param first the position of the first appended record
     * @param sequence the sequence number of the last appended record, or {@link #NO_SEQUENCE}
     */
    record Appended(long revision, long first, long sequence) implements Outcome {
        public Appended(long revision, long first) {
            this(revision, first, NO_SEQUENCE);
        }
    }

    /**
     * The result of a trim, a change of retention, or the deletion of a log.
     *
     * @param log the state of the log after a trim or a change of its retention, or before its deletion
     */
    record Trimmed(long revision, LogInfo log) implements Outcome {}

    /**
     * The result of one step of an erasure, with the numbers of records that it has redacted.
     *
     * @param more whether another step must follow, from {@code afterLog} and {@code after}
     */
    record Erased(
            long revision, long records, long deadLetters, long delayed, boolean more, String afterLog, long after)
            implements Outcome {}

    /**
     * An append expected its log to end elsewhere, or a trim went beyond the end of its log. The command changed
     * nothing.
     *
     * @param next the log's next position at the time of the append or trim
     */
    record WrongPosition(long revision, String log, long next) implements Failure {}

    /**
     * A record with the tag of an append's condition follows the condition's sequence number. The command changed nothing.
     *
     * @param sequence the sequence number of the first such record
     */
    record TagConflict(long revision, String tag, long sequence) implements Failure {}

    /**
     * The state of a cursor after a write, or before its deletion. The epoch and the sequence number are 0 if there was
     * no cursor to delete.
     *
     * @param epoch the sequence number at which the cursor was acquired
     * @param after the sequence number of the last consumed record
     */
    record Cursor(long revision, long epoch, long after) implements Outcome {}

    /**
     * The jobs that a worker has taken from a queue.
     *
     * @param receipt the number with which the worker settles them, or 0 if there are none
     * @param waitMillis the time until the next waiting job is due, or 0 if no job waits
     */
    record Taken(long revision, long receipt, List<Job> jobs, long waitMillis) implements Outcome {}

    /** @param attempt the number of this attempt, beginning at 1 */
    record Job(long sequence, long attempt) {}

    /**
     * Another consumer has acquired the cursor, the cursor was deleted, or the cluster was restored. The command
     * changed nothing.
     */
    record Fenced(long revision) implements Failure {}

    /**
     * The cursor cannot continue, because it would miss records, for example records that were trimmed before it
     * consumed them. The command changed nothing.
     */
    record Gap(long revision, LogGap gap) implements Failure {}

    /**
     * The result from the application's state machine.
     *
     * @param sequence the sequence number of the last record that the command appended, 0 if it appended none, or {@link #NO_SEQUENCE}
     */
    record MachineResult(long revision, Bytes result, long sequence) implements Outcome {
        public MachineResult(long revision, Bytes result) {
            this(revision, result, NO_SEQUENCE);
        }
    }

    /**
     * A write to a log or a cursor was rejected, or the state machine threw a {@link io.cairn.statemachine.Rejection} or another throwable. The command changed
     * nothing.
     */
    record Failed(long revision, Throwable cause) implements Failure {}

    /**
     * The results of a {@code SubmitAll} or a {@code WriteAll}.
     *
     * @param outcomes the outcome of each part, in order. The parts after the end of the batch have not run, and are left out
     */
    record Submitted(long revision, List<Outcome> outcomes) implements Outcome {}

    record SessionOpened(long revision, long slot) implements Control {}

    /**
     * The session no longer exists, belongs to another user, or has already applied a later write. This attempt changed
     * nothing, but an earlier attempt of the same write may have been applied.
     */
    record SessionExpired(long revision) implements Failure {}

    /** An earlier attempt of this write was applied, and its outcome was too large to keep, or was purged. */
    record AlreadyApplied(long revision) implements Failure {}

    /** A command that has no result of its own succeeded, such as an update of the cluster metadata. */
    record Published(long revision) implements Control {}

    /**
     * The result of raising or clearing an alarm.
     *
     * @param alarms the alarms that the command raised (or found raised already), or cleared
     */
    record Alarms(long revision, List<Alarm> alarms) implements Control {}

    record Granted(long revision, Lease lease) implements Control {}

    /**
     * The lease was revoked or has expired.
     *
     * @param revision the revision at which the lease's keys were deleted, if it had any
     */
    record Revoked(long revision, long id) implements Control {}

    /**
     * The lease has more keys than one entry may delete. The first keys are deleted; the lease and the rest remain, so
     * the revoke must be repeated.
     *
     * @param revision the revision at which those keys were deleted, or the current revision if the entry had no room
     *     to delete any key
     */
    record Revoking(long revision, long id) implements Control {}

    /** The auth command succeeded; the store's revision is unchanged. */
    record AuthChanged(long revision) implements Control {}

    /** The command was rejected as a whole and changed nothing. */
    record Rejected(long revision, Reason reason) implements Failure {}

    /** Why a well-formed command was rejected. */
    enum Reason {
        KEY_NOT_FOUND,
        LEASE_NOT_FOUND,
        LEASE_EXISTS,
        /** The leader issued the command in an earlier term. */
        OLD_TERM,
        COMPACTED,
        FUTURE_REVISION,
        /** The corresponding alarm is active. */
        NO_SPACE,
        CORRUPT,
        MEMBER_ID_EXISTS,
        PEER_URL_EXISTS,
        TOO_MANY_LEARNERS,
        /** No member or invitation has that ID. */
        MEMBER_NOT_FOUND,
        /** The member is already in the Raft configuration. */
        MEMBER_JOINED,
        USER_EXISTS,
        USER_NOT_FOUND,
        ROLE_EXISTS,
        ROLE_NOT_FOUND,
        ROLE_NOT_GRANTED,
        PERMISSION_NOT_GRANTED,
        /** Authentication cannot be enabled, because there is no user root. */
        ROOT_NOT_FOUND,
        /** Authentication cannot be enabled, because the user root does not have the role root. */
        ROOT_WITHOUT_ROLE,
        /** The root user and role are required for administration while authentication is on. */
        ROOT_NEEDED,
        /** Authentication is on, but the request has no user. */
        NO_USER,
        /** The user was deleted, or the password changed, after login. */
        LOGGED_OUT,
        PERMISSION_DENIED,
        /** The command's changes and response alone would exceed the per-entry budget. */
        TOO_LARGE,
        /** Other commands in the same entry left too little of the budget for changes and responses. */
        ENTRY_FULL,
        /** A client submitted a command, and the cluster has no active state machine. */
        NO_STATE_MACHINE,
        /**
         * The state machine is suspended, and the request either needs it or accesses keys or logs that may differ
         * between peers.
         */
        MACHINE_SUSPENDED,
        /** The state machine's code or suspension has changed since the {@code Command} was created. */
        MACHINE_CHANGED,
        /**
         * The command failed because of a bug that affects every peer identically. It was rolled back, and later
         * commands still run.
         */
        INTERNAL,
        /** Only a learner can be a spare. */
        MEMBER_VOTES,
        /**
         * The command conflicts with a takeover or a maintenance mark. A member cannot be both under maintenance and
         * part of a takeover, and only one takeover may run at a time.
         */
        TAKEOVER_CONFLICT
    }
}
