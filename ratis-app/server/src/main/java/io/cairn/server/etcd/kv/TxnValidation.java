package io.cairn.server.etcd.kv;

import io.cairn.api.etcd.Compare;
import io.cairn.api.etcd.RequestOp;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.server.logs.LogRequests;
import io.cairn.server.rpc.EtcdError;
import io.cairn.store.command.BatchCodec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** etcd's checks of a transaction before it reaches the Raft log. Null means the request is valid. */
final class TxnValidation {
    /** Nesting that etcd's default max-txn-ops allows; {@link NestedTxnParser} sizes the parser's limit by it. */
    static final int MAX_DEPTH = 128;

    private TxnValidation() {}

    /** @param maxOps etcd's max-txn-ops: bounds each list, and with nesting the sum along each path */
    static @Nullable EtcdError check(TxnRequest request, int maxOps) {
        EtcdError error = checkOps(request, maxOps, 1);
        return error != null ? error : TxnKeys.check(request);
    }

    /** True when both branches hold nothing but ranges; a nested transaction, whatever is in it, counts as a write. */
    static boolean isReadOnly(TxnRequest request) {
        return onlyRanges(request.getSuccessList()) && onlyRanges(request.getFailureList());
    }

    /**
     * Whether a read-only transaction has one range and nothing else, as those of etcd's STM do, and responds as that range would by itself.
     * A negative revision means the latest only outside a transaction.
     */
    static boolean isOneRange(TxnRequest request) {
        return request.getCompareCount() == 0
                && request.getFailureCount() == 0
                && request.getSuccessCount() == 1
                && request.getSuccess(0).getRequestRange().getRevision() >= 0;
    }

    /** Whether a read-only transaction may be served from local state: true if every range is serializable. */
    static boolean isSerializable(TxnRequest request) {
        return onlySerializable(request.getSuccessList()) && onlySerializable(request.getFailureList());
    }

    /** The highest revision that a range of a read-only transaction names, in either branch; 0 if none does. */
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

    private static @Nullable EtcdError checkOps(TxnRequest request, int budget, int depth) {
        int longest =
                Math.max(request.getCompareCount(), Math.max(request.getSuccessCount(), request.getFailureCount()));
        // With a raised max-txn-ops, the budget alone allows deeper nesting than a Raft log entry can hold.
        if (longest > budget || depth > BatchCodec.MAX_TXN_DEPTH) {
            return EtcdError.TOO_MANY_OPERATIONS;
        }
        for (Compare compare : request.getCompareList()) {
            if (compare.getKey().isEmpty()) {
                return EtcdError.EMPTY_KEY;
            }
        }
        EtcdError error = check(request.getSuccessList(), budget - longest, depth);
        return error != null ? error : check(request.getFailureList(), budget - longest, depth);
    }

    private static @Nullable EtcdError check(List<RequestOp> branch, int budgetBelow, int depth) {
        for (RequestOp op : branch) {
            EtcdError error = switch (op.getRequestCase()) {
                case REQUEST_RANGE -> KvValidation.check(op.getRequestRange());
                case REQUEST_PUT -> KvValidation.check(op.getRequestPut());
                case REQUEST_DELETE_RANGE -> KvValidation.check(op.getRequestDeleteRange());
                case REQUEST_TXN -> checkOps(op.getRequestTxn(), budgetBelow, depth + 1);
                case REQUEST_APPEND -> LogRequests.check(op.getRequestAppend());
                case REQUEST_TRIM -> LogRequests.check(op.getRequestTrim());
                case REQUEST_RETAIN -> LogRequests.check(op.getRequestRetain());
                case REQUEST_DELETE_LOG -> LogRequests.check(op.getRequestDeleteLog());
                case REQUEST_MOVE_CURSOR -> LogRequests.check(op.getRequestMoveCursor());
                case REQUEST_SUBMIT ->
                    op.getRequestSubmit().getIdempotencyKey().isEmpty() ? null : EtcdError.IDEMPOTENCY_KEY;
                case REQUEST_NOT_SET -> EtcdError.KEY_NOT_FOUND;
            };
            if (error != null) {
                return error;
            }
        }
        return null;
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
