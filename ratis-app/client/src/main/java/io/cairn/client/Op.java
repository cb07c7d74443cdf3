package io.cairn.client;

import io.cairn.api.etcd.RequestOp;
import io.cairn.api.etcd.TxnResponse;
import io.cairn.api.log.CancelAppendRequest;
import io.cairn.api.log.DeleteLogRequest;
import io.cairn.api.log.MoveCursorRequest;
import io.cairn.api.log.RedactRequest;
import io.cairn.api.log.TrimRequest;
import io.cairn.api.machine.SubmitRequest;
import io.cairn.client.internal.AppendWire;
import io.cairn.client.internal.Wire;
import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import io.cairn.common.NewRecord;
import io.cairn.common.Preview;
import io.cairn.common.Request;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An operation of a {@link Txn}. The factory methods only create the operation, which runs when its transaction is
 * committed. Operations run in order, and each operation sees the effects of the earlier ones. Immutable.
 *
 * <pre>{@code
 * client.kv().commit(Txn.when().then(Op.put("order/17", "paid"), Op.append("payments", "order 17")));
 * }</pre>
 */
public final class Op {
    private final RequestOp wire;

    /** Finds the moves of cursors in this operation. See {@link Txn#moves}. */
    private final Function<@Nullable TxnResponse, List<Cursor.Move>> moves;

    /** The arguments of an append, or the nested transaction, from which {@link #traced} builds another operation. */
    private final @Nullable Append append;

    private final @Nullable Txn txn;

    private Op(RequestOp.Builder wire) {
        this(wire, response -> List.of(), null, null);
    }

    private Op(
            RequestOp.Builder wire,
            Function<@Nullable TxnResponse, List<Cursor.Move>> moves,
            @Nullable Append append,
            @Nullable Txn txn) {
        this.append = append;
        this.txn = txn;
        this.wire = wire.build();
        this.moves = moves;
    }

    /**
     * Reads a range of keys. The result is a {@link Kv.GetResult}.
     *
     * @throws IllegalArgumentException if the options limit the staleness of the read, which is supported only outside
     *     a transaction
     */
    public static Op get(KeyRange range, GetOptions options) {
        if (options.boundsStaleness()) {
            throw new IllegalArgumentException("a transaction cannot bound the staleness of one of its reads");
        }
        return new Op(RequestOp.newBuilder().setRequestRange(options.request(range)));
    }

    /** Reads one key. The result is a {@link Kv.GetResult}. */
    public static Op get(String key) {
        return get(KeyRange.key(key), GetOptions.DEFAULTS);
    }

    /** Writes one key. The result is a {@link Kv.PutResult}. */
    public static Op put(Bytes key, Bytes value, PutOptions options) {
        return new Op(RequestOp.newBuilder().setRequestPut(options.request(key, value)));
    }

    /** Writes one key. The result is a {@link Kv.PutResult}. */
    public static Op put(String key, String value) {
        return put(Bytes.utf8(key), Bytes.utf8(value), PutOptions.DEFAULTS);
    }

    /** Writes one key, whose value is encoded with {@code codec}. The result is a {@link Kv.PutResult}. */
    public static <V> Op put(String key, V value, Codec<V> codec) {
        return put(Bytes.utf8(key), codec.encode(value), PutOptions.DEFAULTS);
    }

    /** Deletes a range of keys. The result is a {@link Kv.DeleteResult}. */
    public static Op delete(KeyRange range, DeleteOptions options) {
        return new Op(RequestOp.newBuilder().setRequestDeleteRange(options.request(range)));
    }

    /** Deletes one key. The result is a {@link Kv.DeleteResult}. */
    public static Op delete(String key) {
        return delete(KeyRange.key(key), DeleteOptions.DEFAULTS);
    }

    /** Appends one record to a log. The result is a {@link Kv.AppendResult}. */
    public static Op append(String log, String record) {
        return append(log, Bytes.utf8(record));
    }

    /** Appends one record to a log. The result is a {@link Kv.AppendResult}. */
    public static Op append(String log, Bytes record) {
        return append(log, List.of(record));
    }

    /** Appends at least one record to a log. The result is a {@link Kv.AppendResult}. */
    public static Op append(String log, List<Bytes> records) {
        return append(log, Append.ofValues(records));
    }

    /** Appends one record with its headers and tags. The result is a {@link Kv.AppendResult}. */
    public static Op append(String log, NewRecord record) {
        return append(log, Append.of(record));
    }

    /** Like {@link Log#append(Append)}. If a condition fails, the whole transaction fails. The result is a {@link Kv.AppendResult}. */
    public static Op append(String log, Append append) {
        return new Op(
                RequestOp.newBuilder().setRequestAppend(AppendWire.request(log, List.of(append))),
                response -> List.of(),
                append,
                null);
    }

    /**
     * Erases a record that was read, as {@link Log#redact} does. The whole transaction fails with WRONG_POSITION if its
     * position belongs to another record by now. The result is a {@link Kv.TrimResult}.
     */
    @Preview
    public static Op redact(LogRecord record) {
        return redact(RedactRequest.newBuilder()
                .setLog(record.log())
                .setPosition(record.position())
                .setSequence(record.sequence()));
    }

    /** Erases the record at a position, as {@link Log#redact} does. The result is a {@link Kv.TrimResult}. */
    @Preview
    public static Op redact(String log, long position) {
        return redact(RedactRequest.newBuilder().setLog(log).setPosition(position));
    }

    /**
     * Like {@link #redact(String, long)}, but the record keeps those of its tags that are given. Needs cluster version 10 unless there
     * are none.
     */
    @Preview
    public static Op redact(String log, long position, Set<String> keptTags) {
        return redact(
                RedactRequest.newBuilder().setLog(log).setPosition(position).addAllKeepTags(keptTags));
    }

    private static Op redact(RedactRequest.Builder request) {
        return new Op(RequestOp.newBuilder().setRequestRedact(request));
    }

    /**
     * Like {@link #append(String, List)}, but the whole transaction fails with WRONG_POSITION unless the first record
     * gets the given position.
     *
     * @throws IllegalArgumentException if the position is less than 1
     */
    public static Op appendAt(String log, long position, List<Bytes> records) {
        return append(log, Append.ofValues(records).at(position));
    }

    /** Removes the records before a position, as {@link Log#trim} does. The result is a {@link Kv.TrimResult}. */
    public static Op trim(String log, long before) {
        return new Op(RequestOp.newBuilder()
                .setRequestTrim(TrimRequest.newBuilder().setLog(log).setBefore(before)));
    }

    /** Deletes a log, as {@link Log#delete} does. The result is a {@link Kv.TrimResult}. */
    public static Op deleteLog(String log) {
        return new Op(RequestOp.newBuilder()
                .setRequestDeleteLog(DeleteLogRequest.newBuilder().setLog(log)));
    }

    /**
     * Removes a delayed append, as {@link Log#cancel} does. The whole transaction fails with REJECTED if it has been appended or
     * cancelled. The result is a {@link Kv.TrimResult}.
     */
    public static Op cancel(String log, long id) {
        return new Op(RequestOp.newBuilder()
                .setRequestCancelAppend(
                        CancelAppendRequest.newBuilder().setLog(log).setId(id)));
    }

    /** Returns a copy in which the records without a trace context have this one. */
    Op traced(Map<String, String> context) {
        if (append != null && !context.isEmpty()) {
            return append(wire.getRequestAppend().getLog(), append.traced(context));
        }
        return txn == null ? this : txn(txn.traced(context));
    }

    static Op move(MoveCursorRequest request, Cursor.Move move) {
        return new Op(RequestOp.newBuilder().setRequestMoveCursor(request), response -> List.of(move), null, null);
    }

    /**
     * Runs a command of the cluster's {@link Machine}. The result is a {@link Kv.SubmitResult}. If the state machine
     * rejects the command, the whole transaction is rolled back.
     */
    public static Op submit(Bytes command) {
        return new Op(RequestOp.newBuilder()
                .setRequestSubmit(SubmitRequest.newBuilder().setCommand(Wire.toWire(command))));
    }

    /** Like {@link #submit(Bytes)}, but encodes the text as UTF-8. */
    public static Op submit(String command) {
        return submit(Bytes.utf8(command));
    }

    /** Like {@link #submit(Bytes)}, but takes a typed command. */
    public static Op submit(Request<?> command) {
        return submit(command.encoded());
    }

    /** Nests a transaction. The result is a {@link Kv.TxnResult}. */
    public static Op txn(Txn txn) {
        return new Op(RequestOp.newBuilder().setRequestTxn(txn.request()), txn::moves, null, txn);
    }

    List<Cursor.Move> moves(@Nullable TxnResponse response) {
        return moves.apply(response);
    }

    RequestOp wire() {
        return wire;
    }
}
