package io.cairn.client;

import io.cairn.api.etcd.RequestOp;
import io.cairn.api.etcd.TxnResponse;
import io.cairn.api.log.AppendRequest;
import io.cairn.api.log.DeleteLogRequest;
import io.cairn.api.log.MoveCursorRequest;
import io.cairn.api.log.TrimRequest;
import io.cairn.api.machine.SubmitRequest;
import io.cairn.client.internal.Appends;
import io.cairn.client.internal.Wire;
import io.cairn.common.Bytes;
import io.cairn.common.Codec;
import io.cairn.common.Preview;
import io.cairn.common.Request;
import java.util.List;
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

    private Op(RequestOp.Builder wire) {
        this(wire, response -> List.of());
    }

    private Op(RequestOp.Builder wire, Function<@Nullable TxnResponse, List<Cursor.Move>> moves) {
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
    @Preview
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
        return new Op(RequestOp.newBuilder()
                .setRequestAppend(Appends.Append.at(0, records).request(log)));
    }

    /**
     * Like {@link #append(String, List)}, but the whole transaction fails with WRONG_POSITION unless the first record
     * gets the given position.
     *
     * @throws IllegalArgumentException if the position is less than 1
     */
    public static Op appendAt(String log, long position, List<Bytes> records) {
        return new Op(RequestOp.newBuilder()
                .setRequestAppend(
                        Appends.Append.at(Log.checkPosition(position), records).request(log)));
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

    static Op append(AppendRequest.Builder request) {
        return new Op(RequestOp.newBuilder().setRequestAppend(request));
    }

    /** Returns a move that is not tracked by a {@link Cursor}. */
    static Op move(MoveCursorRequest.Builder request) {
        return new Op(RequestOp.newBuilder().setRequestMoveCursor(request));
    }

    static Op move(MoveCursorRequest request, Cursor.Move move) {
        return new Op(RequestOp.newBuilder().setRequestMoveCursor(request), response -> List.of(move));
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
    @Preview
    public static Op submit(Request<?> command) {
        return submit(command.encoded());
    }

    /** Nests a transaction. The result is a {@link Kv.TxnResult}. */
    public static Op txn(Txn txn) {
        return new Op(RequestOp.newBuilder().setRequestTxn(txn.request()), txn::moves);
    }

    List<Cursor.Move> moves(@Nullable TxnResponse response) {
        return moves.apply(response);
    }

    RequestOp wire() {
        return wire;
    }
}
