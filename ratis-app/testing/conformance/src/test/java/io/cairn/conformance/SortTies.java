package io.cairn.conformance;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.cairn.api.etcd.KeyValue;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.RangeRequest.SortTarget;
import io.cairn.api.etcd.RangeResponse;
import io.cairn.api.etcd.RequestOp;
import io.cairn.api.etcd.ResponseOp;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.api.etcd.TxnResponse;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Ignores the order of keys with equal sort values in sorted ranges. Go's sort is stable only up to 12 elements, so
 * ranges that small must match exactly.
 */
final class SortTies {
    private static final int STABLE_MAX = 12;

    private SortTies() {}

    /**
     * Returns the response with tied keys in key order. If the limit may have cut off the last group of tied keys,
     * those keys are replaced with placeholders, so that only their number is compared.
     */
    static Message settled(Message request, Message response) {
        if (request instanceof RangeRequest range && response instanceof RangeResponse result) {
            return range(range, result);
        }
        if (request instanceof TxnRequest txn && response instanceof TxnResponse result) {
            return txn(txn, result);
        }
        return response;
    }

    private static TxnResponse txn(TxnRequest request, TxnResponse response) {
        List<RequestOp> branch = response.getSucceeded() ? request.getSuccessList() : request.getFailureList();
        TxnResponse.Builder settled = response.toBuilder();
        for (int i = 0; i < Math.min(branch.size(), response.getResponsesCount()); i++) {
            RequestOp op = branch.get(i);
            ResponseOp result = response.getResponses(i);
            if (op.hasRequestRange() && result.hasResponseRange()) {
                settled.setResponses(
                        i, result.toBuilder().setResponseRange(range(op.getRequestRange(), result.getResponseRange())));
            } else if (op.hasRequestTxn() && result.hasResponseTxn()) {
                settled.setResponses(
                        i, result.toBuilder().setResponseTxn(txn(op.getRequestTxn(), result.getResponseTxn())));
            }
        }
        return settled.build();
    }

    private static RangeResponse range(RangeRequest request, RangeResponse response) {
        if (request.getSortTarget() == SortTarget.KEY || response.getCount() <= STABLE_MAX) {
            return response;
        }
        List<KeyValue> kvs = new ArrayList<>();
        List<KeyValue> tied = new ArrayList<>();
        for (KeyValue kv : response.getKvsList()) {
            if (!tied.isEmpty() && !sortValue(request, tied.get(0)).equals(sortValue(request, kv))) {
                kvs.addAll(inKeyOrder(tied));
                tied.clear();
            }
            tied.add(kv);
        }
        kvs.addAll(
                response.getMore()
                        ? tied.stream().map(kv -> KeyValue.getDefaultInstance()).toList()
                        : inKeyOrder(tied));
        return response.toBuilder().clearKvs().addAllKvs(kvs).build();
    }

    private static List<KeyValue> inKeyOrder(List<KeyValue> kvs) {
        return kvs.stream()
                .sorted(Comparator.comparing(KeyValue::getKey, ByteString.unsignedLexicographicalComparator()))
                .toList();
    }

    /** Returns the field to sort by. A keys-only response has no values, so all its keys tie when sorted by value. */
    private static Object sortValue(RangeRequest request, KeyValue kv) {
        return switch (request.getSortTarget()) {
            case VERSION -> kv.getVersion();
            case CREATE -> kv.getCreateRevision();
            case MOD -> kv.getModRevision();
            case VALUE -> kv.getValue();
            default -> kv.getKey();
        };
    }
}
