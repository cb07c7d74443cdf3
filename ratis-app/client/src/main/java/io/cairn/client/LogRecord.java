package io.cairn.client;

import io.cairn.api.log.StoredRecord;
import io.cairn.client.internal.Wire;
import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import java.time.Instant;

/**
 * A record of a log, with its position, sequence number and timestamp.
 *
 * @param log the name of the record's log
 * @param position the record's number within its log. Positions start at 1 and have no gaps. A position can be reused
 *     after the log is deleted or the cluster is restored.
 * @param sequence the sequence number, which orders the records of all logs by commit and may have gaps. It is never
 *     reused, not even after a restore. Store this number to resume reading, or use it as an idempotency key in other
 *     systems.
 * @param time the cluster's time when the record was appended, in whole milliseconds. It is never earlier than the time
 *     of the previous record.
 * @param value the record's content
 */
public record LogRecord(String log, long position, long sequence, Instant time, Bytes value) {
    /**
     * Converts a stored record.
     *
     * @param log the log that was read, which is used unless the record names its own log
     */
    static LogRecord of(StoredRecord wire, String log) {
        return new LogRecord(
                wire.getLog().isEmpty() ? log : wire.getLog(),
                wire.getPosition(),
                wire.getSequence(),
                Instant.ofEpochMilli(wire.getTimeMs()),
                Wire.fromWire(wire.getValue()));
    }

    /** Returns the value, decoded with {@code codec}. See also {@link Log#typed}. */
    public <V> V value(Codec<V> codec) {
        return codec.decode(value);
    }
}
