package io.cairn.client;

import io.cairn.api.log.StoredRecord;
import io.cairn.client.internal.Wire;
import io.cairn.common.Bytes;
import java.time.Instant;

/**
 * A record and its place in the log.
 *
 * @param time the leader's time when the record was appended, in whole milliseconds; never earlier than the time of the
 *     previous record
 */
public record LogRecord(long position, Instant time, Bytes value) {
    static LogRecord of(StoredRecord wire) {
        return new LogRecord(
                wire.getPosition(), Instant.ofEpochMilli(wire.getTimeMs()), Wire.fromWire(wire.getValue()));
    }
}
