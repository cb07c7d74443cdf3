package io.cairn.server.etcd.kv;

import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.Compare;
import io.cairn.api.etcd.RequestOp;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.server.logs.AppendRequests;
import io.cairn.server.logs.LogRequests;
import io.cairn.server.logs.QueueRequests;
import io.cairn.store.command.CommandWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** etcd's checks of a transaction before it reaches the Raft log. Null means the request is valid. */
final class TxnValidation {
    /**
     * The nesting depth that etcd's default max-txn-ops allows. {@link NestedTxnParser} derives its limit from this
     * value.
     */
    static final int MAX_DEPTH = 128;

    private TxnValidation() {}

    /**
     * Returns the error for an invalid transaction, or null if it is valid.
     *
     * @param maxOps etcd's max-txn-ops, which limits the length of each list and the sum of the lengths along each path
     *     of nested transactions. For example, with a limit of 128, a transaction whose longest list has 100 items
     *     leaves 28 for each list of a transaction nested in it
     */
    static @Nullable ApiError check(TxnRequest request, int maxOps) {
        ApiError error = checkOps(request, maxOps, 1);
        return error != null ? error : TxnKeys.check(request);
    }

    /**
     * Returns whether both branches contain only ranges. A nested transaction counts as a write, whatever it contains.
     */
    static boolean isReadOnly(TxnRequest request) {
        return onlyRanges(request.getSuccessList()) && onlyRanges(request.getFailureList());
    }

    /**
     * Returns whether a read-only transaction consists of a single range, like the reads of etcd's STM, and can be
     * served as a plain range. A range with a negative revision does not qualify, because a negative revision means
     * "latest" in a plain range, but not in a transaction.
     */
    static boolean isOneRange(TxnRequest request) {
        return request.getCompareCount() == 0
                && request.getFailureCount() == 0
                && request.getSuccessCount() == 1
                && request.getSuccess(0).getRequestRange().getRevision() >= 0;
    }

    /** Returns whether a read-only transaction may be served from local state: true if every range is serializable. */
    static boolean isSerializable(TxnRequest request) {
        return onlySerializable(request.getSuccessList()) && onlySerializable(request.getFailureList());
    }

    /** Returns the highest revision that a range of a read-only transaction names, in either branch; 0 if none does. */
    static long highestRevision(TxnRequest request) {
        return Math.max(highestRevision(request.getSuccessList()), highestRevision(request.getFailureList()));
    }

    private static long highestRevision(List<RequestOp> branch) {
        long highest = 0;
        for (RequestOp op : branch) {
            highest = Math.max(highest, op.getRequestRange().getRevision());
        }
        return highest;
    }

    private static @Nullable ApiError checkOps(TxnRequest request, int budget, int depth) {
        int longest =
                Math.max(request.getCompareCount(), Math.max(request.getSuccessCount(), request.getFailureCount()));
        // Check the depth separately, because a raised max-txn-ops would allow deeper nesting than a Raft log entry can
        // hold.
        if (longest > budget || depth > CommandWriter.MAX_TXN_DEPTH) {
            return ApiError.TOO_MANY_OPERATIONS;
        }
        for (Compare compare : request.getCompareList()) {
            if (compare.getKey().isEmpty()) {
                return ApiError.EMPTY_KEY;
            }
        }
        ApiError error = check(request.getSuccessList(), budget - longest, depth);
        return error != null ? error : check(request.getFailureList(), budget - longest, depth);
    }

    private static @Nullable ApiError check(List<RequestOp> branch, int budgetBelow, int depth) {
        for (RequestOp op : branch) {
            ApiError error = switch (op.getRequestCase()) {
                case REQUEST_RANGE -> KvValidation.check(op.getRequestRange());
                case REQUEST_PUT -> KvValidation.check(op.getRequestPut());
                case REQUEST_DELETE_RANGE -> KvValidation.check(op.getRequestDeleteRange());
                case REQUEST_TXN -> checkOps(op.getRequestTxn(), budgetBelow, depth + 1);
                case REQUEST_APPEND -> AppendRequests.check(op.getRequestAppend());
                case REQUEST_TRIM -> LogRequests.check(op.getRequestTrim());
                case REQUEST_RETAIN -> LogRequests.check(op.getRequestRetain());
                case REQUEST_REDACT -> LogRequests.check(op.getRequestRedact());
                case REQUEST_SETTLE_JOBS -> QueueRequests.check(op.getRequestSettleJobs());
                case REQUEST_CANCEL_APPEND -> QueueRequests.check(op.getRequestCancelAppend());
                case REQUEST_DELETE_LOG -> LogRequests.check(op.getRequestDeleteLog());
                case REQUEST_MOVE_CURSOR -> LogRequests.check(op.getRequestMoveCursor());
                case REQUEST_SUBMIT ->
                    op.getRequestSubmit().getIdempotencyKey().isEmpty() ? null : ApiError.IDEMPOTENCY_KEY;
                case REQUEST_NOT_SET -> ApiError.KEY_NOT_FOUND;
            };
            if (error != null) {
                return error;
            }
        }
        return QueueRequests.checkDeadLetters(branch);
    }

    private static boolean onlyRanges(List<RequestOp> branch) {
        for (RequestOp op : branch) {
            if (!op.hasRequestRange()) {
                return false;
            }
        }
        return true;
    }

    private static boolean onlySerializable(List<RequestOp> branch) {
        for (RequestOp op : branch) {
            if (!op.getRequestRange().getSerializable()) {
                return false;
            }
        }
        return true;
    }
}
