package io.cairn.chaos.check;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.cairn.api.etcd.CompactionRequest;
import io.cairn.api.etcd.DeleteRangeResponse;
import io.cairn.api.etcd.LeaseGrantRequest;
import io.cairn.api.etcd.LeaseRevokeRequest;
import io.cairn.api.etcd.PutResponse;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.RequestOp;
import io.cairn.api.etcd.ResponseOp;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.api.etcd.TxnResponse;
import io.cairn.chaos.history.Invocation;
import io.cairn.chaos.history.Invocation.Completion;
import java.util.Optional;
import java.util.stream.Stream;

/** Helpers for inspecting requests and responses. */
final class Responses {
    private Responses() {}

    /** Returns the response, if the operation was acknowledged. */
    static Optional<Message> of(Invocation operation) {
        return operation.outcome() instanceof Completion.Acknowledged done
                ? Optional.of(done.response())
                : Optional.empty();
    }

    /** Strips all headers, to match the model's responses. */
    static Message bare(Message response) {
        if (response instanceof TxnResponse txn) {
            return bare(txn);
        }
        FieldDescriptor header = response.getDescriptorForType().findFieldByName("header");
        return response.toBuilder().clearField(header).build();
    }

    private static TxnResponse bare(TxnResponse txn) {
        TxnResponse.Builder bare = txn.toBuilder().clearHeader().clearResponses();
        for (ResponseOp op : txn.getResponsesList()) {
            bare.addResponses(bare(op));
        }
        return bare.build();
    }

    private static ResponseOp bare(ResponseOp op) {
        ResponseOp.Builder bare = op.toBuilder();
        switch (op.getResponseCase()) {
            case RESPONSE_RANGE -> bare.getResponseRangeBuilder().clearHeader();
            case RESPONSE_PUT -> bare.getResponsePutBuilder().clearHeader();
            case RESPONSE_DELETE_RANGE -> bare.getResponseDeleteRangeBuilder().clearHeader();
            case RESPONSE_TXN -> bare.setResponseTxn(bare(op.getResponseTxn()));
            default -> {}
        }
        return bare.build();
    }

    /** Returns whether the response shows that the operation created a revision. */
    static boolean changed(Message response) {
        if (response instanceof DeleteRangeResponse delete) {
            return delete.getDeleted() > 0;
        } else if (response instanceof TxnResponse txn) {
            return txn.getResponsesList().stream().anyMatch(Responses::changed);
        }
        return response instanceof PutResponse;
    }

    private static boolean changed(ResponseOp op) {
        return op.hasResponsePut()
                || op.hasResponseDeleteRange() && changed(op.getResponseDeleteRange())
                || op.hasResponseTxn() && changed(op.getResponseTxn());
    }

    /** Returns whether this is a key-value request, which the model can execute. */
    static boolean isKeyValue(Message request) {
        return request instanceof RangeRequest
                || request instanceof TxnRequest
                || request instanceof io.cairn.api.etcd.PutRequest
                || request instanceof io.cairn.api.etcd.DeleteRangeRequest;
    }

    /** Returns whether the request must take effect between its call and its response. Serializable reads need not. */
    static boolean isLinearizable(Message request) {
        if (request instanceof RangeRequest range) {
            return !range.getSerializable();
        } else if (request instanceof TxnRequest txn) {
            return !operations(txn)
                    .allMatch(op -> op.hasRequestRange() && op.getRequestRange().getSerializable());
        }
        return isKeyValue(request)
                || request instanceof CompactionRequest
                || request instanceof LeaseGrantRequest
                || request instanceof LeaseRevokeRequest;
    }

    private static Stream<RequestOp> operations(TxnRequest txn) {
        return Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream());
    }
}
