package io.cairn.client;

import io.cairn.api.etcd.RequestOp;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.api.etcd.TxnResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A transaction: runs one list of operations if all conditions hold, otherwise another, atomically and in one revision.
 * At most 128 conditions and 128 operations per list. Immutable: every method returns an extended copy.
 *
 * <pre>{@code
 * Txn.when(Compare.missing("lock")).then(Op.put("lock", "me")).otherwise(Op.get("lock"))
 * }</pre>
 */
public final class Txn {
    private final TxnRequest request;

    private final List<Op> success;
    private final List<Op> failure;

    private Txn(TxnRequest.Builder request, List<Op> success, List<Op> failure) {
        this.request = request.build();
        this.success = success;
        this.failure = failure;
    }

    /** Starts a transaction. Without conditions, it runs the operations of {@link #then}. */
    public static Txn when(Compare... conditions) {
        TxnRequest.Builder request = TxnRequest.newBuilder();
        for (Compare condition : conditions) {
            request.addCompare(condition.wire());
        }
        return new Txn(request, List.of(), List.of());
    }

    /** Adds operations to run if all conditions hold. */
    public Txn then(Op... ops) {
        TxnRequest.Builder more = request.toBuilder();
        for (Op op : ops) {
            more.addSuccess(op.wire());
        }
        return new Txn(more, concat(success, ops), failure);
    }

    /** Adds operations to run if a condition does not hold. */
    public Txn otherwise(Op... ops) {
        TxnRequest.Builder more = request.toBuilder();
        for (Op op : ops) {
            more.addFailure(op.wire());
        }
        return new Txn(more, success, concat(failure, ops));
    }

    private static List<Op> concat(List<Op> first, Op... more) {
        return Stream.concat(first.stream(), Stream.of(more)).toList();
    }

    /**
     * The moves of cursors.
     *
     * @param response selects those in the branches that have run; null for those in all branches
     */
    List<Cursor.Move> moves(@Nullable TxnResponse response) {
        List<Op> ops = response == null
                ? concat(success, failure.toArray(Op[]::new))
                : response.getSucceeded() ? success : failure;
        List<Cursor.Move> moves = new ArrayList<>();
        for (int i = 0; i < ops.size(); i++) {
            moves.addAll(ops.get(i)
                    .moves(
                            response == null || i >= response.getResponsesCount()
                                    ? null
                                    : response.getResponses(i).getResponseTxn()));
        }
        return moves;
    }

    TxnRequest request() {
        return request;
    }

    /**
     * Whether a "key not found" error for this transaction can only mean that the server, such as etcd, does not
     * support one of its operations.
     */
    boolean needsCairn() {
        return contains(request, op -> op.getRequestCase().getNumber() > RequestOp.REQUEST_TXN_FIELD_NUMBER)
                && !contains(
                        request,
                        op -> op.getRequestPut().getIgnoreValue()
                                || op.getRequestPut().getIgnoreLease());
    }

    private static boolean contains(TxnRequest txn, Predicate<RequestOp> matches) {
        return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream())
                .anyMatch(op -> op.hasRequestTxn() ? contains(op.getRequestTxn(), matches) : matches.test(op));
    }

    boolean readsOnly() {
        return request.getSuccessList().stream().allMatch(RequestOp::hasRequestRange)
                && request.getFailureList().stream().allMatch(RequestOp::hasRequestRange);
    }
}
