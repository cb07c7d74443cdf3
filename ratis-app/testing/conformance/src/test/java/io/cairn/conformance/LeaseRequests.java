package io.cairn.conformance;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.cairn.api.etcd.DeleteRangeRequest;
import io.cairn.api.etcd.LeaseRevokeRequest;
import io.cairn.api.etcd.LeaseTimeToLiveRequest;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.RequestOp;
import io.cairn.api.etcd.TxnRequest;
import java.util.List;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Random writes that attach keys to leases, move them between leases, and detach them. */
final class LeaseRequests {
    /** Leases that expire during the test. */
    static final List<Long> EXPIRING = LongStream.rangeClosed(101, 112).boxed().toList();

    /** Leases that outlive the test, in expiry order. */
    static final List<Long> LONG_LIVED = List.of(1L, 2L);

    private static final List<Long> ALL =
            Stream.concat(EXPIRING.stream(), LONG_LIVED.stream()).toList();

    private final SeededRandom random;
    private final Keys keys;

    LeaseRequests(SeededRandom random) {
        this.random = random;
        this.keys = new Keys(random);
    }

    Message next() {
        int choice = random.below(100);
        if (choice < 60) {
            return put(keys.any());
        }
        if (choice < 70) {
            return DeleteRangeRequest.newBuilder().setKey(keys.any()).build();
        }
        if (choice < 85) {
            return TxnRequest.newBuilder()
                    .addSuccess(operation())
                    .addSuccess(operation())
                    .build();
        }
        if (choice < 98) {
            return LeaseTimeToLiveRequest.newBuilder()
                    .setID(random.one(ALL))
                    .setKeys(true)
                    .build();
        }
        return LeaseRevokeRequest.newBuilder().setID(random.one(EXPIRING)).build();
    }

    private RequestOp operation() {
        return RequestOp.newBuilder().setRequestPut(put(keys.any())).build();
    }

    private PutRequest put(ByteString key) {
        PutRequest.Builder put = PutRequest.newBuilder().setKey(key).setValue(keys.value());
        if (random.perMille(100)) {
            return put.setIgnoreLease(true).build();
        }
        return put.setLease(random.perMille(850) ? random.one(ALL) : 0).build();
    }

    /** Two puts of one key: with an expired lease, then without a lease. */
    List<PutRequest> afterwards() {
        PutRequest put = PutRequest.newBuilder().setKey(keys.any()).build();
        return List.of(
                put.toBuilder().setLease(random.one(EXPIRING)).build(),
                put.toBuilder().setPrevKv(true).build());
    }
}
