package io.cairn.conformance;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.Compare;
import io.cairn.api.etcd.DeleteRangeRequest;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.RequestOp;
import io.cairn.api.etcd.TxnRequest;
import java.util.HashSet;
import java.util.Set;

/** One random transaction. Most have no duplicate keys, so most are executed. */
final class TxnRequests {
    private static final int DEPTH_MAX = 3;
    private static final int ATTEMPTS = 20;

    private final SeededRandom random;
    private final RandomKvRequests requests;
    private final boolean avoidsDuplicates;
    private final boolean readOnly;
    private final Set<ByteString> written = new HashSet<>();

    TxnRequests(SeededRandom random, RandomKvRequests requests) {
        this.random = random;
        this.requests = requests;
        this.avoidsDuplicates = random.perMille(850);
        this.readOnly = random.perMille(200);
    }

    TxnRequest next() {
        return txn(1);
    }

    private TxnRequest txn(int depth) {
        TxnRequest.Builder txn = TxnRequest.newBuilder();
        for (int i = random.below(3); i > 0; i--) {
            txn.addCompare(compare());
        }
        for (int i = random.below(5); i > 0; i--) {
            txn.addSuccess(operation(depth));
        }
        for (int i = random.below(4); i > 0; i--) {
            txn.addFailure(operation(depth));
        }
        return txn.build();
    }

    private RequestOp operation(int depth) {
        int choice = readOnly ? 0 : random.below(100);
        RequestOp.Builder op = RequestOp.newBuilder();
        if (choice < 35) {
            return op.setRequestRange(requests.range()).build();
        }
        if (choice < 70) {
            return op.setRequestPut(put()).build();
        }
        if (choice < 82) {
            return op.setRequestDeleteRange(deleteRange()).build();
        }
        if (choice < 99 && depth < DEPTH_MAX) {
            return op.setRequestTxn(txn(depth + 1)).build();
        }
        return random.perMille(100) ? op.build() : op.setRequestPut(put()).build();
    }

    private PutRequest put() {
        PutRequest put = requests.put();
        for (int i = 0; avoidsDuplicates && i < ATTEMPTS && !written.add(put.getKey()); i++) {
            put = requests.put();
        }
        return put;
    }

    private DeleteRangeRequest deleteRange() {
        DeleteRangeRequest delete = requests.deleteRange(false);
        for (int i = 0; avoidsDuplicates && i < ATTEMPTS && !isDisjoint(delete); i++) {
            delete = requests.deleteRange(false);
        }
        return delete;
    }

    private boolean isDisjoint(DeleteRangeRequest delete) {
        return delete.getRangeEnd().isEmpty() && written.add(delete.getKey());
    }

    private Compare compare() {
        Compare.Builder compare = Compare.newBuilder().setKey(requests.keys().given());
        if (random.perMille(250)) {
            compare.setRangeEnd(requests.keys().end(compare.getKey()));
        }
        compare.setTargetValue(random.perMille(20) ? 9 : random.below(5));
        compare.setResultValue(random.perMille(20) ? 9 : random.below(4));
        switch (random.perMille(930) ? compare.getTargetValue() : random.below(6)) {
            case 0 -> compare.setVersion(random.below(4));
            case 1 -> compare.setCreateRevision(random.perMille(500) ? 0 : requests.revisionToRead());
            case 2 -> compare.setModRevision(random.perMille(300) ? 0 : requests.revisionToRead());
            case 3 -> compare.setValue(requests.keys().value());
            case 4 -> compare.setLease(random.perMille(500) ? 0 : random.one(RandomKvRequests.LEASES));
            default -> compare.clearTargetUnion();
        }
        return compare.build();
    }
}
