package io.cairn.client;

import io.cairn.common.Codec;
import io.cairn.common.NewRecord;
import io.cairn.common.Preview;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * A view of a log whose records have one type. Methods block and report failures like those of {@link Log}. Thread-safe
 * if its codec is. Subscribers and cursors return {@link LogRecord} objects, whose values you can decode with
 * {@link LogRecord#value(Codec)}.
 *
 * <pre>{@code
 * TypedLog<Event> order = client.log("order/17").typed(RecordCodec.of(Event.class));
 * List<Event> history = order.read(Start.OLDEST).toList();
 * order.appendAt(history.size() + 1, new Paid(25));
 * }</pre>
 *
 * @param <V> the type of the records
 */
public final class TypedLog<V> {
    private final Log log;
    private final Codec<V> codec;

    TypedLog(Log log, Codec<V> codec) {
        this.log = log;
        this.codec = codec;
    }

    /** Appends one record and returns its position. See {@link Log#append(io.cairn.common.Bytes)}. */
    public long append(V record) {
        return log.append(codec.encode(record));
    }

    /** Appends one record at most once per idempotency key. See {@link Log#append(List, String)}. */
    public long append(V record, String idempotencyKey) {
        return log.append(List.of(codec.encode(record)), idempotencyKey);
    }

    /** Appends one record, and returns its position and sequence number. See {@link Log#appendSequenced}. */
    public Sequenced<Long> appendSequenced(V record, String idempotencyKey) {
        return log.appendSequenced(List.of(codec.encode(record)), idempotencyKey);
    }

    /** Appends one record only if it gets the given position. See {@link Log#appendAt}. */
    public long appendAt(long position, V record) {
        return log.appendAt(position, List.of(codec.encode(record)));
    }

    /** Like {@link #append(Object)}, but returns a future as described in {@link Log.Async}. */
    public CompletableFuture<Long> appendAsync(V record) {
        return log.async().append(codec.encode(record));
    }

    /**
     * Returns an operation that appends the record in a transaction. See
     * {@link Op#append(String, io.cairn.common.Bytes)}.
     */
    public Op appendOp(V record) {
        return Op.append(log.name(), codec.encode(record));
    }

    /** Appends one record after a delay, and returns the ID of the delayed append. See {@link Log#appendLater}. */
    public long appendLater(V record, Duration delay) {
        return log.appendLater(record(record), delay);
    }

    /** Returns the encoded value, to which headers and tags can be added before it is passed to {@link Log#append(NewRecord)}. */
    @Preview
    public NewRecord record(V value) {
        return NewRecord.of(codec.encode(value));
    }

    /** Appends one record with headers and tags, and returns its position. */
    public long append(V record, Map<String, String> headers, Set<String> tags) {
        return log.append(new NewRecord(codec.encode(record), headers, tags));
    }

    /** Starts a consumer of the decoded records. See {@link LogSource#consume(String, ConsumerOptions, Codec, CursorConsumer.ValueHandler)}. */
    public CursorConsumer consume(
            String cursor, ConsumerOptions options, CursorConsumer.ValueHandler<? super V> handler) {
        return log.consume(cursor, options, codec, handler);
    }

    /** Reads and decodes the records from {@code start} to the current end. Redacted records are left out. See {@link LogSource#read(Start)}. */
    public Stream<V> read(Start start) {
        return decoded(log.read(start));
    }

    /** Like {@link #read(Start)}, for the records with a tag. */
    public Stream<V> read(String tag, Start start) {
        return decoded(log.tagged(tag).read(start));
    }

    /** Like {@link #read(Start)}, from the newest record to the oldest. */
    @Preview
    public Stream<V> readBackwards() {
        return decoded(log.readBackwards());
    }

    private Stream<V> decoded(Stream<LogRecord> records) {
        return records.filter(record -> !record.isRedacted()).map(record -> record.value(codec));
    }
}
