package io.cairn.api.batch;

import com.google.protobuf.MessageLite;
import io.cairn.api.etcd.KVGrpc;
import io.cairn.api.log.LogGrpc;
import io.cairn.api.machine.MachineGrpc;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/** Presents the requests of a batch as the calls that they replace, so that clients and peers can count them. */
public final class BatchParts {
    private BatchParts() {}

    /** Returns the method that would carry the request in a call of its own, or null for an unknown request. */
    public static @Nullable MethodDescriptor<?, ?> method(BatchedRequest request) {
        return switch (request.getRequestCase()) {
            case RANGE -> KVGrpc.getRangeMethod();
            case PUT -> KVGrpc.getPutMethod();
            case DELETE_RANGE -> KVGrpc.getDeleteRangeMethod();
            case TXN -> KVGrpc.getTxnMethod();
            case APPEND -> LogGrpc.getAppendMethod();
            case SUBMIT -> MachineGrpc.getSubmitMethod();
            case QUERY -> MachineGrpc.getQueryMethod();
            case READ -> LogGrpc.getReadMethod();
            case REQUEST_NOT_SET -> null;
        };
    }

    /** Returns the message of a call of its own. */
    public static MessageLite request(BatchedRequest request) {
        return switch (request.getRequestCase()) {
            case RANGE -> request.getRange();
            case PUT -> request.getPut();
            case DELETE_RANGE -> request.getDeleteRange();
            case TXN -> request.getTxn();
            case APPEND -> request.getAppend();
            case SUBMIT -> request.getSubmit();
            case QUERY -> request.getQuery();
            case READ -> request.getRead();
            case REQUEST_NOT_SET -> request;
        };
    }

    /** Returns the response of a call of its own, or an empty message if there is none. */
    public static MessageLite response(BatchedResult result) {
        return switch (result.getResultCase()) {
            case RANGE -> result.getRange();
            case PUT -> result.getPut();
            case DELETE_RANGE -> result.getDeleteRange();
            case TXN -> result.getTxn();
            case APPEND -> result.getAppend();
            case SUBMIT -> result.getSubmit();
            case QUERY -> result.getQuery();
            case READ -> result.getRead();
            case ERROR, RESULT_NOT_SET -> BatchedResult.getDefaultInstance();
        };
    }

    public static Status.Code code(BatchedResult result) {
        return Status.fromCodeValue(result.getError().getCode()).getCode();
    }

    /** Returns the result of the request with this index, or null if that request has not run. */
    public static @Nullable BatchedResult result(BatchResponse response, int index) {
        BatchedResult result = index < response.getResultsCount() ? response.getResults(index) : null;
        return result == null || result.getResultCase() == BatchedResult.ResultCase.RESULT_NOT_SET ? null : result;
    }

    /** Receives a request that has run. */
    @FunctionalInterface
    public interface Visitor {
        void visit(MethodDescriptor<?, ?> method, BatchedRequest request, BatchedResult result);
    }

    /** Visits the requests that have run, in order. */
    public static void forEach(BatchRequest batch, BatchResponse response, Visitor visitor) {
        for (int i = 0; i < batch.getRequestsCount(); i++) {
            BatchedResult result = result(response, i);
            MethodDescriptor<?, ?> method = method(batch.getRequests(i));
            if (result != null && method != null) {
                visitor.visit(method, batch.getRequests(i), result);
            }
        }
    }
}
