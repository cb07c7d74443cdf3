package io.cairn.store.row;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.UserDataUsage;
import io.cairn.store.logs.LogHead;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.timer.Timers;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The kinds of rows in the user data family, distinguished by the first byte of their keys. These rows have no history
 * and no revision, and etcd's API cannot reach them.
 */
public enum UserDataRows {
    /** A single row; see {@link UserDataUsage}. */
    USAGE('a'),
    /** The head row of each log, keyed by the log's name; see {@link LogHead}. */
    LOG_HEAD('h'),
    /** The records of the logs, keyed by log name and position; see {@code Chunk}. */
    LOG_CHUNK('r'),
    /** The timers that fire when the oldest record of a log reaches its maximum age; see {@link Timers}. */
    LOG_EXPIRY('e'),
    /** The state machine's own keys, with their plain values. */
    MACHINE_KEY('k'),
    /** The state machine's timers; see {@link Timers}. */
    MACHINE_TIMER('t'),
    /** The chunks of the state machine's jars; see {@code CodeRows}. */
    MACHINE_CODE('c'),
    /** Which code runs, whether it is suspended, and what it has written; see {@code MachineRows}. */
    MACHINE_STATE('m'),
    /** What a peer notes about the state machine in its own words; see {@code MachineRows}. */
    MACHINE_NOTE('n'),
    /** The idempotency keys of recent commands; see {@code IdempotencyKeys}. */
    IDEMPOTENCY_KEY('i'),
    /** The results of these commands. */
    IDEMPOTENT_RESULT('o'),
    /** The timers that remove idempotency keys; see {@link Timers}. */
    IDEMPOTENCY_EXPIRY('x');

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

    /** Eight bytes that sort like the number, which must not be negative. */
    public static Bytes sortable(long number) {
        return Bytes.unsafeWrap(new ByteWriter(Long.BYTES).writeFixed64(number).toArray());
    }

    /** The inverse of {@link #key}. */
    public static Bytes name(Bytes key) {
        return Bytes.unsafeWrap(Arrays.copyOfRange(key.unsafeArray(), 1, key.length()));
    }

    /** The rows whose names are in the range. */
    public KeyRange range(KeyRange names) {
        Bytes end = names.end();
        return new KeyRange(key(names.start()), end == null ? Bytes.copyOf((byte) (prefix + 1)) : key(end));
    }
}
