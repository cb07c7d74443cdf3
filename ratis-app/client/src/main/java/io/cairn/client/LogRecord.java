package io.cairn.client;

import io.cairn.api.log.StoredRecord;
import io.cairn.client.internal.Wire;
import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import java.time.Instant;

/**
 * A record and its place.
 *
 * @param log the name of its log
 * @param position counts the records of that log from 1, without gaps. A deletion or a restore lets positions be given
 *     out again
 * @param sequence orders the records of all logs by their commits, with gaps. No other record ever gets this number, not
 *     even after a restore, so it is the number to store, and to use as an idempotency key elsewhere
 * @param time the leader's time when the record was appended, in whole milliseconds; never earlier than the time of the
 *     previous record
 */
public record LogRecord(String log, long position, long sequence, Instant time, Bytes value) {
    /** @param log the log that was read, unless the record names its own */
    static LogRecord of(StoredRecord wire, String log) {
        return new LogRecord(
                wire.getLog().isEmpty() ? log : wire.getLog(),
                wire.getPosition(),
                wire.getSequence(),
                Instant.ofEpochMilli(wire.getTimeMs()),
                Wire.fromWire(wire.getValue()));
    }

    /** Decodes the value; see {@link Log#typed}. */
    public <V> V value(Codec<V> codec) {
        return codec.decode(value);
    }
}
