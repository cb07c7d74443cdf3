package io.cairn.store.command;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.KeyValue;
import io.cairn.store.model.LogInfo;
import io.cairn.store.model.Retention;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** An operation in a transaction branch. */
public sealed interface Operation {
    /** Returns whether the predicate matches this operation, or any operation nested in its branches at any depth. */
    default boolean contains(Predicate<Operation> matches) {
        return matches.test(this);
    }

    /**
     * Reads a range at one revision, by the rules of etcd's Range.
     *
     * @param limit maximum number of keys; 0 or less for no limit
     * @param revision the revision to read, or 0 for the current revision. Outside a transaction, a negative value also
     *     means the current revision
     * @param minModRevision 0 for no bound, as with the other three bounds
     */
    record Range(
            KeyRange range,
            long limit,
            long revision,
            Order order,
            Range.Target target,
            boolean keysOnly,
            boolean countOnly,
            long minModRevision,
            long maxModRevision,
            long minCreateRevision,
            long maxCreateRevision)
            implements Operation {
        /** etcd's sort_order. */
        public enum Order {
            NONE,
            ASCEND,
            DESCEND
        }

        /** etcd's sort_target. */
        public enum Target {
            KEY,
            VERSION,
            CREATE,
            MOD,
            VALUE
        }

        /** Reads the whole range at the current revision, in key order. */
        public static Range of(KeyRange range) {
            return new Range(range, 0, 0, Order.NONE, Range.Target.KEY, false, false, 0, 0, 0, 0);
        }

        /** Returns the limit, or {@link Long#MAX_VALUE} if there is none. */
        public long resultsMax() {
            return limit > 0 ? limit : Long.MAX_VALUE;
        }

        /** Returns the order of the results, or null for key order. Key order also breaks ties. */
        public @Nullable Comparator<KeyValue> comparator() {
            boolean descending = order == Order.DESCEND;
            if (target == Range.Target.KEY && !descending) {
                return null;
            }
            Comparator<KeyValue> ascending = switch (target) {
                case KEY -> Comparator.comparing(KeyValue::key);
                case VERSION -> Comparator.comparingLong(KeyValue::version);
                case CREATE -> Comparator.comparingLong(KeyValue::createRevision);
                case MOD -> Comparator.comparingLong(KeyValue::modRevision);
                case VALUE -> Comparator.comparing(KeyValue::value);
            };
            return descending ? ascending.reversed() : ascending;
        }
    }

    /**
     * Sets a key. Unless {@code ignoreLease} is set, {@code lease} replaces the key's current lease.
     *
     * @param lease the lease ID, or 0 for no lease
     * @param prevKv return the previous key-value
     * @param ignoreValue keep the current value; the key must exist
     * @param ignoreLease keep the current lease; the key must exist
     */
    record Put(Bytes key, Bytes value, long lease, boolean prevKv, boolean ignoreValue, boolean ignoreLease)
            implements Command, Operation {
        public static Put of(Bytes key, Bytes value) {
            return new Put(key, value, 0, false, false, false);
        }
    }

    /** Deletes the live keys of a range in one revision; with {@code prevKv}, returns the deleted key-values. */
    record DeleteRange(KeyRange range, boolean prevKv) implements Command, Operation {}

    /** Runs one of two branches. All guards, including nested ones, see the state before the transaction. */
    record Txn(List<Compare> compares, List<Operation> success, List<Operation> failure) implements Command, Operation {
        public Txn {
            compares = List.copyOf(compares);
            success = List.copyOf(success);
            failure = List.copyOf(failure);
        }

        @Override
        public boolean contains(Predicate<Operation> matches) {
            return matches.test(this) || contains(success, matches) || contains(failure, matches);
        }

        private static boolean contains(List<Operation> branch, Predicate<Operation> matches) {
            for (Operation operation : branch) {
                if (operation.contains(matches)) {
                    return true;
                }
            }
            return false;
        }
    }

    /** Changes a log. Logs are not keys: they have no history, and leave the revision as it is. */
    sealed interface LogWrite extends Command, Operation {
        /**
         * Returns the name of the log; see {@link LogInfo#checkName}. Permissions treat a log as the key with the same
         * name. For example, appending to the log {@code orders} requires write permission for the key {@code orders}.
         * The other writes can remove records, and also require read permission for that key.
         */
        String log();
    }

    /**
     * Appends records at consecutive positions. If an expectation is not met, the whole command fails with
     * {@link Outcome.WrongPosition}.
     *
     * @param records at least one
     * @param expected the position that the first record must get, or 0 for any
     * @param expectedSequence the sequence number that the log's last record must have, or 0 for any
     * @param key the idempotency key, or empty for none
     */
    record Append(String log, Records records, long expected, long expectedSequence, String key) implements LogWrite {
        public Append {
            LogInfo.checkName(log);
            if (records.count() == 0) {
                // A log's ID is the sequence number at which it was created. An empty append would create a log without
                // allocating that number, so the next new log would get the same ID.
                throw new IllegalArgumentException("an append needs at least one record");
            }
        }

        public Append(String log, Records records, long expected) {
            this(log, records, expected, 0, "");
        }
    }

    /**
     * Removes the records before a position. If that position is beyond the log's next position, the outcome is
     * {@link Outcome.WrongPosition}.
     */
    record Trim(String log, long before) implements LogWrite {
        public Trim {
            LogInfo.checkName(log);
        }
    }

    /** Replaces a log's retention, which takes effect immediately. */
    record Retain(String log, Retention retention) implements LogWrite {
        public Retain {
            LogInfo.checkName(log);
        }
    }

    /**
     * Removes a log with its records and its retention. The outcome describes the log as it was.
     *
     * @param forced false to reject the deletion if a cursor has not yet consumed the log's last record
     */
    record DeleteLog(String log, boolean forced) implements LogWrite {
        public DeleteLog {
            LogInfo.checkName(log);
        }
    }

    /** Changes a named cursor. Requires permission to read its logs, and to write the key with the cursor's name. */
    sealed interface CursorWrite extends Command, Operation {
        CursorId cursor();
    }

    /**
     * Makes the caller the cursor's only consumer. A new cursor starts before the oldest record. Unless the cursor is
     * reset, the command fails with {@link Outcome.Gap} if records were removed before the cursor consumed them, and is
     * rejected while a lease holds the cursor.
     *
     * @param resetAfter the sequence number to reset the cursor to, or empty to leave the cursor where it is. A reset moves all shards, and is the only way in which this command can change a cursor with shards */
    record AcquireCursor(CursorId cursor, OptionalLong resetAfter) implements CursorWrite {}

    /**
     * Moves a cursor forward. The whole command fails with {@link Outcome.Fenced} unless the epoch is the cursor's
     * current epoch.
     *
     * @param epoch the epoch from the outcome of {@link AcquireCursor}
     * @param after the sequence number of the last consumed record
     * @param deadLetter whether the consumer has given up on that record
     */
    record MoveCursor(CursorId cursor, long epoch, long after, boolean deadLetter) implements CursorWrite {
        public MoveCursor(CursorId cursor, long epoch, long after) {
            this(cursor, epoch, after, false);
        }
    }

    /**
     * A step of the consumers that share a cursor, or one of its shards, by means of leases.
     *
     * @param number the sequence number for {@link Step#CREATE} and {@link Step#SKIP_REMOVED}, the epoch for
     *     {@link Step#FAIL}, 0 for {@link Step#PROTECT}, and otherwise the consumer's lease
     */
    record ClaimCursor(CursorId cursor, Step step, long number) implements CursorWrite {
        /** The steps, as described in {@code log.proto}. They are stored by their ordinals. */
        public enum Step {
            CREATE,
            ACQUIRE,
            REQUEST,
            RELEASE,
            FAIL,
            SKIP_REMOVED,
            PROTECT;

            /** Returns whether the step changes the rules of a cursor, rather than which consumer holds it. */
            public boolean isMaintenance() {
                return this == SKIP_REMOVED || this == PROTECT;
            }
        }
    }

    /** Deletes a cursor with all its shards. */
    record DeleteCursor(CursorId cursor) implements CursorWrite {}

    /**
     * A client's command for the {@link io.cairn.statemachine.StateMachine}. If the state machine throws, the whole
     * command fails, including any enclosing transaction.
     *
     * @param key the idempotency key; empty for none
     */
    record Submit(Bytes body, String key) implements Command, Operation {
        /** Commands need the permission to write this key, and queries the permission to read it. */
        public static final Bytes PERMISSION_KEY = Bytes.utf8("cairn:machine");

        public Submit(Bytes body) {
            this(body, "");
        }
    }

    /**
     * Runs commands in order. Each command succeeds or fails independently, so this operation cannot be part of a
     * transaction.
     */
    record SubmitAll(List<Submit> commands) implements Command, Operation {
        public SubmitAll {
            commands = List.copyOf(commands);
        }

        @Override
        public boolean contains(Predicate<Operation> matches) {
            return matches.test(this) || commands.stream().anyMatch(matches);
        }
    }

    /**
     * A guard of a transaction: true when it holds for every key of the range. A range without keys is compared as one
     * missing key. The version, revisions and lease of a missing key are 0, and every comparison of its value is false.
     *
     * @param number what VERSION, CREATE, MOD and LEASE are compared with
     * @param value what VALUE is compared with
     */
    record Compare(KeyRange range, Result result, Compare.Target target, long number, Bytes value) {
        /** etcd's compare result. A comparison with a result that etcd does not recognize is always true. */
        public enum Result {
            EQUAL,
            GREATER,
            LESS,
            NOT_EQUAL,
            UNRECOGNIZED
        }

        /** etcd's compare target. A target that etcd does not recognize compares as equal. */
        public enum Target {
            VERSION,
            CREATE,
            MOD,
            VALUE,
            LEASE,
            UNRECOGNIZED
        }
    }
}
