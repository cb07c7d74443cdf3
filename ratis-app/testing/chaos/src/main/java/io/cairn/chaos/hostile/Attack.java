package io.cairn.chaos.hostile;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.CompactionRequest;
import io.cairn.api.etcd.Compare;
import io.cairn.api.etcd.DeleteRangeRequest;
import io.cairn.api.etcd.KVGrpc;
import io.cairn.api.etcd.LeaseGrpc;
import io.cairn.api.etcd.LeaseRevokeRequest;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.RequestOp;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.api.etcd.WatchCreateRequest;
import io.cairn.api.etcd.WatchGrpc;
import io.cairn.api.etcd.WatchRequest;
import java.util.Collections;
import java.util.List;

/**
 * The attacks of a hostile client. Their volumes exceed the budgets of a peer in these runs, which has 256 MiB of heap.
 */
public enum Attack {
    HUGE_LISTS {
        @Override
        void begin(Attacker attacker) {
            attacker.repeat(12, KVGrpc.getRangeMethod(), LargeKeys.first(LargeKeys.COUNT));
        }
    },
    WRITE_FLOOD {
        @Override
        void begin(Attacker attacker) {
            attacker.repeat(64, KVGrpc.getTxnMethod(), unusedPut(1 << 20));
            attacker.repeat(1000, KVGrpc.getTxnMethod(), unusedPut(16 << 10));
        }
    },
    STALLED_READERS {
        @Override
        void begin(Attacker attacker) {
            attacker.stall(20, WatchGrpc.getWatchMethod(), Collections.nCopies(200, watchOfEverything()));
            attacker.stall(100, KVGrpc.getRangeMethod(), List.of(LargeKeys.first(4)));
        }
    },
    IDLE_CONNECTIONS {
        @Override
        void begin(Attacker attacker) {
            attacker.stall(2000, KVGrpc.getPutMethod(), List.of());
            attacker.occupyPorts(1500);
        }
    },
    FAILING_COMMANDS {
        @Override
        void begin(Attacker attacker) {
            PutRequest put = PutRequest.newBuilder().setKey(LargeKeys.missing()).build();
            int each = 20;
            attacker.repeat(
                    each,
                    KVGrpc.getPutMethod(),
                    put.toBuilder().setLease(NO_LEASE).build());
            attacker.repeat(
                    each,
                    KVGrpc.getPutMethod(),
                    put.toBuilder().setIgnoreValue(true).build());
            attacker.repeat(
                    each,
                    KVGrpc.getRangeMethod(),
                    LargeKeys.first(1).toBuilder().setRevision(FUTURE).build());
            attacker.repeat(
                    each,
                    KVGrpc.getCompactMethod(),
                    CompactionRequest.newBuilder().setRevision(FUTURE).build());
            attacker.repeat(
                    each,
                    LeaseGrpc.getLeaseRevokeMethod(),
                    LeaseRevokeRequest.newBuilder().setID(NO_LEASE).build());
            attacker.repeat(2, KVGrpc.getTxnMethod(), unusedPut(3 << 20));
            attacker.repeat(1, KVGrpc.getTxnMethod(), writeThatReadsGigabytes());
        }
    };

    private static final long NO_LEASE = Long.MAX_VALUE;
    private static final long FUTURE = Long.MAX_VALUE;

    /** Starts the attack, and returns once it is under way. */
    abstract void begin(Attacker attacker);

    /** Returns a txn that goes through the Raft log, but whose put is in a branch that is never taken. */
    private static TxnRequest unusedPut(int bytes) {
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(LargeKeys.missing())
                        .setTarget(Compare.CompareTarget.VERSION)
                        .setVersion(1))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder()
                                .setKey(LargeKeys.missing())
                                .setValue(ByteString.copyFrom(new byte[bytes]))))
                .build();
    }

    /** Returns a txn that every peer applies, and whose result is too large for any peer's memory. */
    private static TxnRequest writeThatReadsGigabytes() {
        RequestOp list = RequestOp.newBuilder()
                .setRequestRange(LargeKeys.first(LargeKeys.COUNT))
                .build();
        return TxnRequest.newBuilder()
                .addSuccess(RequestOp.newBuilder()
                        .setRequestDeleteRange(DeleteRangeRequest.newBuilder().setKey(LargeKeys.missing())))
                .addAllSuccess(Collections.nCopies(100, list))
                .build();
    }

    private static WatchRequest watchOfEverything() {
        ByteString everything = ByteString.copyFrom(new byte[1]);
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(everything)
                        .setRangeEnd(everything)
                        .setPrevKv(true))
                .build();
    }
}
