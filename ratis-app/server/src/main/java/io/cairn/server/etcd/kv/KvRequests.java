package io.cairn.server.etcd.kv;

import static io.cairn.server.rpc.WireBytes.fromWire;

import io.cairn.api.etcd.DeleteRangeRequest;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.RequestOp;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.common.Bytes;
import io.cairn.server.logs.AppendRequests;
import io.cairn.server.logs.LogRequests;
import io.cairn.server.logs.QueueRequests;
import io.cairn.server.machine.MachineService;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.command.Operation;
import io.cairn.store.keys.Compare;
import io.cairn.store.keys.DeleteRange;
import io.cairn.store.keys.Put;
import io.cairn.store.keys.Range;
import io.cairn.store.keys.Txn;
import io.cairn.store.model.Versions;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Converts validated KV requests to commands and operations. */
final class KvRequests {
    private KvRequests() {}

    static Put put(PutRequest request) {
        return new Put(
                fromWire(request.getKey()),
                fromWire(request.getValue()),
                request.getLease(),
                request.getPrevKv(),
                request.getIgnoreValue(),
                request.getIgnoreLease());
    }

    static DeleteRange deleteRange(DeleteRangeRequest request) {
        KeyRange range = KeyRange.of(fromWire(request.getKey()), fromWire(request.getRangeEnd()));
        return new DeleteRange(range, request.getPrevKv());
    }

    static Range range(RangeRequest request) {
        return new Range(
                KeyRange.of(fromWire(request.getKey()), fromWire(request.getRangeEnd())),
                request.getLimit(),
                request.getRevision(),
                order(request.getSortOrder()),
                target(request.getSortTarget()),
                request.getKeysOnly(),
                request.getCountOnly(),
                request.getMinModRevision(),
                request.getMaxModRevision(),
                request.getMinCreateRevision(),
                request.getMaxCreateRevision());
    }

    /** @param versions the cluster's versions, which decide whether it can store the hints of an operation */
    static Txn txn(TxnRequest request, Supplier<Versions> versions) {
        List<Compare> compares = new ArrayList<>(request.getCompareCount());
        for (io.cairn.api.etcd.Compare compare : request.getCompareList()) {
            compares.add(compare(compare));
        }
        return new Txn(
                compares, branch(request.getSuccessList(), versions), branch(request.getFailureList(), versions));
    }

    private static List<Operation> branch(List<RequestOp> ops, Supplier<Versions> versions) {
        List<Operation> operations = new ArrayList<>(ops.size());
        for (RequestOp op : ops) {
            operations.add(operation(op, versions));
        }
        return operations;
    }

    private static Operation operation(RequestOp op, Supplier<Versions> versions) {
        return switch (op.getRequestCase()) {
            case REQUEST_RANGE -> range(op.getRequestRange());
            case REQUEST_PUT -> put(op.getRequestPut());
            case REQUEST_DELETE_RANGE -> deleteRange(op.getRequestDeleteRange());
            case REQUEST_TXN -> txn(op.getRequestTxn(), versions);
            case REQUEST_APPEND -> AppendRequests.operation(op.getRequestAppend(), versions);
            case REQUEST_TRIM -> LogRequests.operation(op.getRequestTrim());
            case REQUEST_RETAIN -> LogRequests.operation(op.getRequestRetain());
            case REQUEST_REDACT -> LogRequests.operation(op.getRequestRedact());
            case REQUEST_SETTLE_JOBS -> QueueRequests.operation(op.getRequestSettleJobs(), versions);
            case REQUEST_CANCEL_APPEND -> QueueRequests.operation(op.getRequestCancelAppend());
            case REQUEST_DELETE_LOG -> LogRequests.operation(op.getRequestDeleteLog());
            case REQUEST_MOVE_CURSOR -> LogRequests.operation(op.getRequestMoveCursor());
            case REQUEST_SUBMIT -> MachineService.operation(op.getRequestSubmit());
            case REQUEST_NOT_SET -> throw new IllegalArgumentException("an empty operation passed validation");
        };
    }

    /** Converts a comparison. As in etcd, an operand of the wrong type for the target counts as 0 or empty. */
    private static Compare compare(io.cairn.api.etcd.Compare compare) {
        KeyRange range = KeyRange.of(fromWire(compare.getKey()), fromWire(compare.getRangeEnd()));
        Compare.Result result = result(compare.getResult());
        return switch (compare.getTarget()) {
            case VERSION -> numeric(range, result, Compare.Target.VERSION, compare.getVersion());
            case CREATE -> numeric(range, result, Compare.Target.CREATE, compare.getCreateRevision());
            case MOD -> numeric(range, result, Compare.Target.MOD, compare.getModRevision());
            case LEASE -> numeric(range, result, Compare.Target.LEASE, compare.getLease());
            case VALUE -> new Compare(range, result, Compare.Target.VALUE, 0, fromWire(compare.getValue()));
            case UNRECOGNIZED -> numeric(range, result, Compare.Target.UNRECOGNIZED, 0);
        };
    }

    private static Compare numeric(KeyRange range, Compare.Result result, Compare.Target target, long number) {
        return new Compare(range, result, target, number, Bytes.EMPTY);
    }

    private static Compare.Result result(io.cairn.api.etcd.Compare.CompareResult result) {
        return switch (result) {
            case EQUAL -> Compare.Result.EQUAL;
            case GREATER -> Compare.Result.GREATER;
            case LESS -> Compare.Result.LESS;
            case NOT_EQUAL -> Compare.Result.NOT_EQUAL;
            case UNRECOGNIZED -> Compare.Result.UNRECOGNIZED;
        };
    }

    private static Range.Order order(RangeRequest.SortOrder order) {
        return switch (order) {
            case NONE -> Range.Order.NONE;
            case ASCEND -> Range.Order.ASCEND;
            case DESCEND -> Range.Order.DESCEND;
            case UNRECOGNIZED -> throw new IllegalArgumentException("an unknown sort order passed validation");
        };
    }

    private static Range.Target target(RangeRequest.SortTarget target) {
        return switch (target) {
            case KEY -> Range.Target.KEY;
            case VERSION -> Range.Target.VERSION;
            case CREATE -> Range.Target.CREATE;
            case MOD -> Range.Target.MOD;
            case VALUE -> Range.Target.VALUE;
            case UNRECOGNIZED -> throw new IllegalArgumentException("an unknown sort target passed validation");
        };
    }
}
