package io.cairn.chaos.fault;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.Compare;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.RequestOp;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.chaos.cluster.PeerUnderTest;
import io.grpc.StatusRuntimeException;
import java.time.Duration;

/** Grows the log without changing the store, using txns with a large write in the branch that is never taken. */
final class LogFiller {
    private static final Duration TIMEOUT = Duration.ofSeconds(12);
    private static final int BYTES_EACH = 1 << 20;

    /** Slightly more than one log segment, so that the previous segment can be purged. */
    private static final int PER_LOG_FILE = 9;

    private static final TxnRequest REQUEST = request();

    private LogFiller() {}

    private static TxnRequest request() {
        ByteString key = ByteString.copyFromUtf8("never");
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(key)
                        .setTarget(Compare.CompareTarget.VERSION)
                        .setVersion(Long.MAX_VALUE))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestPut(PutRequest.newBuilder()
                                .setKey(key)
                                .setValue(ByteString.copyFrom(new byte[BYTES_EACH]))))
                .build();
    }

    /** Best effort: stops at the first failed request. */
    static void fillOneLogFile(FaultContext context, PeerUnderTest through) {
        for (int i = 0; i < PER_LOG_FILE; i++) {
            try {
                through.client().kv(TIMEOUT).txn(REQUEST);
            } catch (StatusRuntimeException e) {
                context.log("cannot fill the log through " + through.name() + ": " + e.getMessage());
                through.client().reconnect();
                return;
            }
        }
    }
}
