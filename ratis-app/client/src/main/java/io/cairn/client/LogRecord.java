package io.cairn.client;

import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import java.time.Instant;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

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
 * @param headers the record's headers, sorted by name; see {@link io.cairn.common.NewRecord}
 * @param tags the record's tags, sorted
 * @param isRedacted whether the value, headers and tags were {@linkplain Log#redact erased}, and are therefore empty
 */
public record LogRecord(
        String log,
        long position,
        long sequence,
        Instant time,
        Bytes value,
        Map<String, String> headers,
        Set<String> tags,
        boolean isRedacted) {
    /** Creates a record with copies of the headers and tags. */
    public LogRecord {
        headers = headers.isEmpty() ? Map.of() : Collections.unmodifiableMap(new TreeMap<>(headers));
        tags = tags.isEmpty() ? Set.of() : Collections.unmodifiableSet(new TreeSet<>(tags));
    }

    /** Creates a record without headers and tags. */
    public LogRecord(String log, long position, long sequence, Instant time, Bytes value) {
        this(log, position, sequence, time, value, Map.of(), Set.of(), false);
    }

    /** Returns the value, decoded with {@code codec}. See also {@link Log#typed}. */
    public <V> V value(Codec<V> codec) {
        return codec.decode(value);
    }
}
