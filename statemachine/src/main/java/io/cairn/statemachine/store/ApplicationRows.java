package io.cairn.statemachine.store;

import io.cairn.common.Bytes;
import io.cairn.statemachine.ByteWriter;
import io.cairn.statemachine.KeyRange;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The kinds of rows in the application family, by the first byte of their keys. These rows have no history and no
 * revision, and etcd's API cannot reach them.
 */
enum ApplicationRows {
    /** A single row; see {@link ApplicationUsage}. */
    USAGE('a'),
    /** By the name of a log; see {@link LogHead}. */
    LOG_HEAD('h'),
    /** By the name of a log and a position; see {@link Chunk}. */
    LOG_CHUNK('r'),
    /** When the oldest record of a log reaches its maximum age; see {@link Timers}. */
    LOG_EXPIRY('e'),
    /** The state machine's own keys, with their plain values. */
    MACHINE_KEY('k'),
    /** The state machine's timers; see {@link Timers}. */
    MACHINE_TIMER('t');

    private final byte prefix;

    ApplicationRows(char prefix) {
        this.prefix = (byte) prefix;
    }

    /** The key of the row whose name is these parts, one after the other. */
    Bytes key(Bytes... parts) {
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

    boolean includes(Bytes key) {
        return key.unsafeArray()[0] == prefix;
    }

    /** Eight bytes that sort like the number, which must not be negative. */
    static Bytes sortable(long number) {
        return Bytes.unsafeWrap(new ByteWriter(Long.BYTES).writeFixed64(number).toArray());
    }

    /** The inverse of {@link #key}. */
    static Bytes name(Bytes key) {
        return Bytes.unsafeWrap(Arrays.copyOfRange(key.unsafeArray(), 1, key.length()));
    }

    /** The rows whose names are in the range. */
    KeyRange range(KeyRange names) {
        Bytes end = names.end();
        return new KeyRange(key(names.start()), end == null ? Bytes.copyOf((byte) (prefix + 1)) : key(end));
    }
}
