package io.cairn.client.internal.engine;

import io.cairn.api.etcd.RequestOp;
import io.cairn.api.log.AppendEntry;
import io.cairn.api.log.AppendRequest;
import io.cairn.client.LogRecord;
import io.cairn.client.internal.Wire;
import io.cairn.common.Bytes;
import io.cairn.common.NewRecord;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/** Writes dead letters, whose headers {@code DeadLetter} describes. */
public final class DeadLetters {
    public static final String LOG = NewRecord.ORIGIN_LOG;
    public static final String POSITION = "cairn-origin-position";
    public static final String SEQUENCE = "cairn-origin-sequence";
    public static final String TIME = "cairn-origin-time";
    public static final String ERROR = "cairn-error";

    private static final Set<String> ORIGIN = Set.of(LOG, POSITION, SEQUENCE, TIME);
    private static final int ERROR_LENGTH_MAX = 1000;

    /** The other reserved headers that a dead letter keeps. With a bounded length, they always leave room for its own. */
    private static final Set<String> KEPT =
            Set.of(NewRecord.TRACE_PARENT, NewRecord.TRACE_STATE, NewRecord.ORIGINAL_TIME);

    private static final int KEPT_LENGTH_MAX = 512;

    private DeadLetters() {}

    /** A dead letter that fails again keeps its origin, whose sequence number is the handler's idempotency key. */
    static RequestOp append(String log, LogRecord record, String error) {
        Map<String, String> headers = new HashMap<>(record.headers());
        boolean hasOrigin = headers.keySet().containsAll(ORIGIN);
        headers.entrySet().removeIf(header -> {
            boolean isKept = KEPT.contains(header.getKey()) || (hasOrigin && ORIGIN.contains(header.getKey()));
            return NewRecord.isReserved(header.getKey())
                    && !(isKept && header.getValue().length() <= KEPT_LENGTH_MAX);
        });
        headers.putIfAbsent(LOG, record.log());
        headers.putIfAbsent(POSITION, Long.toString(record.position()));
        headers.putIfAbsent(SEQUENCE, Long.toString(record.sequence()));
        headers.putIfAbsent(TIME, record.time().toString());
        headers.put(ERROR, shortened(error));
        AppendEntry.Builder letter = AppendEntry.newBuilder()
                .setValue(Wire.toWire(record.value()))
                .putAllHeaders(headers)
                .addAllTags(record.tags());
        return RequestOp.newBuilder()
                .setRequestAppend(AppendRequest.newBuilder().setLog(log).addEntries(letter))
                .build();
    }

    /** The round trip through UTF-8 replaces a surrogate pair that was cut in half. */
    private static String shortened(String error) {
        return Bytes.utf8(error.substring(0, Math.min(error.length(), ERROR_LENGTH_MAX))
                        .replaceAll("\\p{Cntrl}", " "))
                .text();
    }
}
