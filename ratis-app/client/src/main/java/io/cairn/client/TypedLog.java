package io.cairn.client;

import io.cairn.common.Codec;
import io.cairn.common.Preview;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/**
 * A log whose records have one type. Blocks and fails like {@link Log}. Thread-safe if its codec is. Followers and cursors
 * return records with their places, which {@link LogRecord#value(Codec)} decodes.
 *
 * <pre>{@code
 * TypedLog<Event> order = client.log("order/17").typed(JsonCodec.of(Event.class));
 * List<Event> history = order.read(Start.OLDEST).toList();
 * order.appendAt(history.size() + 1, new Paid(25));
 * }</pre>
 */
public final class TypedLog<V> {
    private final Log log;
    private final Codec<V> codec;

    TypedLog(Log log, Codec<V> codec) {
        this.log = log;
        this.codec = codec;
    }

    /** See {@link Log#append(io.cairn.common.Bytes)}. */
    public long append(V record) {
        return log.append(codec.encode(record));
    }

    /** See {@link Log#append(List, String)}. */
    public long append(V record, String idempotencyKey) {
        return log.append(List.of(codec.encode(record)), idempotencyKey);
    }

    /** See {@link Log#appendSequenced}. */
    @Preview
    public Sequenced<Long> appendSequenced(V record, String idempotencyKey) {
        return log.appendSequenced(List.of(codec.encode(record)), idempotencyKey);
    }

    /** See {@link Log#appendAt}. */
    public long appendAt(long position, V record) {
        return log.appendAt(position, List.of(codec.encode(record)));
    }

    /** Like {@link #append(Object)}, as a call of {@link Log.Async}. */
    public CompletableFuture<Long> appendAsync(V record) {
        return log.async().append(codec.encode(record));
    }

    /** See {@link Op#append(String, io.cairn.common.Bytes)}. */
    public Op appendOp(V record) {
        return Op.append(log.name(), codec.encode(record));
    }

    /** See {@link LogSource#read(Start)}. */
    public Stream<V> read(Start start) {
        return log.read(start).map(record -> record.value(codec));
    }
}
