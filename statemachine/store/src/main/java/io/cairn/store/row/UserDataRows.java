package io.cairn.store.row;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.model.ByteWriter;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The kinds of rows of logs and of the state machine, distinguished by the first byte of their keys. These rows have no
 * history and no revision, and etcd's API cannot reach them. They are read as one table, although the kind of a row
 * determines its column {@link #family}.
 */
public enum UserDataRows {
    /** A single row; see {@code UserDataUsage}. */
    USAGE('a'),
    /** The head row of each log, keyed by the log's name; see {@code LogHead}. */
    LOG_HEAD('l'),
    /** The records of the logs, keyed by log and position; see {@code Chunk}. */
    LOG_CHUNK('d'),
    /** Like {@link #LOG_CHUNK}, for the records that were appended after their log got a retention or was trimmed. */
    EXPIRING_CHUNK('h'),
    /** The chunks of all logs in the order of their commits; see {@code ChunkIndex}. */
    LOG_INDEX('s'),
    /** Like {@link #LOG_INDEX}, for the chunks that were appended from cluster version 9 on. */
    ORDERED_INDEX('j'),
    /** The counters of the logs; see {@code Sequences} and {@code Removals}. */
    LOG_SEQUENCE('q'),
    /** The last trim of each log; see {@code Removals}. */
    LOG_TRIM('g'),
    /** The most recent deletions of logs; see {@code Removals}. */
    LOG_DELETION('y'),
    /** The named cursors; see {@code CursorRow}. */
    LOG_CURSOR('u'),
    /** The timers that fire when a log's retention is due to trim it; see {@code Timers}. */
    LOG_EXPIRY('e'),
    /** The timers that delete the index rows of large trims; see {@code Timers}. */
    LOG_SWEEP('w'),
    /** The logs whose retention waits for a cursor; see {@code WaitingLogs}. */
    LOG_WAITING('b'),

    /** The timers that resume the retention of those logs after a cursor has changed; see {@code Timers}. */
    LOG_WAKE('v'),
    /** The chunks that have a record with a tag; see {@code TagIndex}. */
    LOG_TAG('r'),
    /** The retention of prefixes; see {@code PrefixRetention}. */
    PREFIX_RETENTION('R'),
    /** The timers that apply a changed retention to the existing logs of its prefix; see {@code Timers}. */
    PREFIX_WALK('W'),
    /** The state of each work queue; see {@code JobQueue}. */
    QUEUE('Q'),
    /** The jobs that wait for another attempt; see {@code JobQueue}. */
    WAITING_JOB('J'),
    /** The timers that drop the waiting jobs whose records were skipped; see {@code JobQueue}. */
    QUEUE_SWEEP('S'),
    /** The appends that wait for their time; see {@code DelayedAppends}. */
    DELAYED_APPEND('D'),
    /** The timers of those appends; see {@code Timers}. */
    DELAY_TIMER('T'),

    /** A single row; see {@code RestorePause}. */
    HOLD('z'),
    /** The state machine's own keys, with their plain values. */
    MACHINE_KEY('k'),
    /** The state machine's timers; see {@code Timers}. */
    MACHINE_TIMER('t'),
    /** The state machine's timers that have failed; see {@code MachineTimers}. */
    FAILED_TIMER('f'),
    /** The chunks of the state machine's jars; see {@code CodeRows}. */
    MACHINE_CODE('c'),
    /** Which code runs, whether it is suspended, and what it has written; see {@code MachineRows}. */
    MACHINE_STATE('m'),
    /** A peer's local notes about the state machine, such as failure messages; see {@code MachineRows}. */
    MACHINE_NOTE('n'),
    /** The idempotency keys of recent commands and appends; see {@code IdempotencyKeys}. */
    IDEMPOTENCY_KEY('i'),
    /** The results for the idempotency keys that were used before cluster version 7. */
    IDEMPOTENT_RESULT('o'),
    /** The results and sequence numbers for the idempotency keys that were used from cluster version 7 on. */
    IDEMPOTENT_OUTCOME('p'),
    /** The timers that remove idempotency keys; see {@code Timers}. */
    IDEMPOTENCY_EXPIRY('x'),
    /** The timers that delete the results in sessions and idempotency keys; see {@code StoredResults}. */
    RESULT_SWEEP('F');

    private static final UserDataRows[] BY_PREFIX = new UserDataRows[Byte.MAX_VALUE];

    static {
        for (UserDataRows kind : values()) {
            BY_PREFIX[kind.prefix] = kind;
        }
    }

    private final byte prefix;

    UserDataRows(char prefix) {
        this.prefix = (byte) prefix;
    }

    /** Returns the key of the row whose name is the concatenation of these parts. */
    public Bytes key(Bytes... parts) {
        int length = 1;
        for (Bytes part : parts) {
            length += part.length();
        }
        ByteBuffer key = ByteBuffer.allocate(length).put(prefix);
        for (Bytes part : parts) {
            key.put(part.unsafeArray());
        }
        return Bytes.unsafeWrap(key.array());
    }

    public boolean includes(Bytes key) {
        return key.unsafeArray()[0] == prefix;
    }

    /** Returns the kind of a key that {@link #key} returned. */
    public static UserDataRows of(Bytes key) {
        return BY_PREFIX[key.unsafeArray()[0]];
    }

    /**
     * Returns the family that stores this row. Records never change, so they have their own family and are not
     * compacted together with rows that change.
     */
    public static Family family(Bytes key) {
        if (ORDERED_INDEX.includes(key)) {
            return Family.COMMIT_ORDER;
        }
        if (EXPIRING_CHUNK.includes(key)) {
            return Family.EXPIRING;
        }
        return LOG_CHUNK.includes(key) ? Family.RECORDS : Family.USER_DATA;
    }

    /** Encodes a number, which must not be negative, as eight bytes that sort in numeric order. */
    public static Bytes sortable(long number) {
        return Bytes.unsafeWrap(new ByteWriter(Long.BYTES).writeFixed64(number).toArray());
    }

    /** Returns the name of a row, which is its key without the prefix. This is the inverse of {@link #key}. */
    public static Bytes name(Bytes key) {
        return Bytes.unsafeWrap(Arrays.copyOfRange(key.unsafeArray(), 1, key.length()));
    }

    /** Returns the range of the rows whose names are in the given range. */
    public KeyRange range(KeyRange names) {
        Bytes end = names.end();
        return new KeyRange(key(names.start()), end == null ? Bytes.copyOf((byte) (prefix + 1)) : key(end));
    }
}
