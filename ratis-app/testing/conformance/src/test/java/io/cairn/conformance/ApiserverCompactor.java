package io.cairn.conformance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import io.cairn.api.etcd.CompactionRequest;
import io.cairn.api.etcd.Compare;
import io.cairn.api.etcd.KeyValue;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.RequestOp;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.api.etcd.TxnResponse;
import io.cairn.api.etcd.WatchCreateRequest;
import io.grpc.Status.Code;
import java.util.concurrent.CompletableFuture;

/**
 * Mimics the compactor of a Kubernetes apiserver. In each round, the apiservers race to write a shared key, and the
 * winner compacts to the revision that was recorded in the previous round.
 */
final class ApiserverCompactor {
    private static final ByteString KEY = ByteString.copyFromUtf8("compact_rev_key");

    private final ComparedServer endpoint;
    private long proposed;

    /** The key's version and value as of the previous round. */
    private long version;

    private long revision;

    ApiserverCompactor(ComparedServer endpoint) {
        this.endpoint = endpoint;
    }

    /** Recent apiservers watch the key instead of attempting the write. */
    static WatchCreateRequest watch() {
        return WatchCreateRequest.newBuilder().setKey(KEY).build();
    }

    /** @param now the newest revision, to which the next round will compact */
    CompletableFuture<RpcResult> propose(long now) {
        proposed = now;
        Compare.Builder unchanged = Compare.newBuilder()
                .setKey(KEY)
                .setTarget(Compare.CompareTarget.VERSION)
                .setVersion(version);
        PutRequest.Builder put =
                PutRequest.newBuilder().setKey(KEY).setValue(ByteString.copyFromUtf8(Long.toString(now)));
        return endpoint.callAsync(TxnRequest.newBuilder()
                .addCompare(unchanged)
                .addSuccess(RequestOp.newBuilder().setRequestPut(put))
                .addFailure(Apiserver.get(KEY))
                .build());
    }

    /** Compacts if this apiserver won, otherwise records the winner's write. Returns whether it won. */
    boolean end(TxnResponse response) {
        if (!response.getSucceeded()) {
            KeyValue winner = response.getResponses(0).getResponseRange().getKvs(0);
            version = winner.getVersion();
            revision = Long.parseLong(winner.getValue().toStringUtf8());
            return false;
        }
        if (revision > 0) {
            RpcResult compacted = endpoint.call(
                    CompactionRequest.newBuilder().setRevision(revision).build());
            assertEquals(Code.OK, compacted.code(), compacted::toString);
        }
        version++;
        revision = proposed;
        return true;
    }
}
