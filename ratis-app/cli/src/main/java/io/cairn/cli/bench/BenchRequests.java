package io.cairn.cli.bench;

import static io.cairn.cli.text.CliException.badArguments;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;
import io.cairn.api.etcd.AuthenticateRequest;
import io.cairn.api.etcd.Compare;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.api.etcd.RangeResponse;
import io.cairn.api.etcd.RequestOp;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.api.etcd.WatchCreateRequest;
import io.cairn.api.etcd.WatchRequest;
import io.cairn.cli.command.ClusterAccess.UserPassword;
import java.util.Random;
import java.util.SplittableRandom;

/** Creates the requests of a run. */
final class BenchRequests {
    /** The seed for random values. It is fixed, so that every run sends the same values. */
    private static final long SEED = 20_26;

    private static final int RANGE_KEYS = 1000;

    /** The page size that kubectl and Kubernetes informers request. */
    private static final int PAGE_KEYS = 500;

    private final BenchPlan plan;
    private final ByteString value;

    BenchRequests(BenchPlan plan) {
        this.plan = plan;
        byte[] bytes = new byte[plan.valueSize()];
        new Random(SEED).nextBytes(bytes);
        this.value = ByteString.copyFrom(bytes);
    }

    PutRequest put(int key) {
        return PutRequest.newBuilder().setKey(key(key)).setValue(value).build();
    }

    RangeRequest get(int key) {
        return RangeRequest.newBuilder()
                .setKey(key(key))
                .setSerializable(plan.serializable())
                .build();
    }

    /** Returns a request for a range of 1,000 keys, or for all keys if there are fewer. */
    RangeRequest range(int key) {
        int first = Math.max(0, Math.min(key, plan.keySpace() - RANGE_KEYS));
        return get(first).toBuilder().setRangeEnd(key(first + RANGE_KEYS)).build();
    }

    /** Returns a request for the first page of all keys. The server also has to count all keys after the page. */
    RangeRequest firstPage() {
        return get(0).toBuilder().setRangeEnd(afterKeys()).setLimit(PAGE_KEYS).build();
    }

    /** Returns a request for the page after the given page, at the same revision. */
    static RangeRequest nextPage(RangeRequest request, RangeResponse page) {
        ByteString last = page.getKvs(page.getKvsCount() - 1).getKey();
        return request.toBuilder()
                .setKey(last.concat(ByteString.copyFrom(new byte[1])))
                .setRevision(request.getRevision() == 0 ? page.getHeader().getRevision() : request.getRevision())
                .build();
    }

    AuthenticateRequest login() {
        UserPassword credentials = plan.credentials();
        if (credentials == null) {
            throw badArguments("bench login needs --user");
        }
        return AuthenticateRequest.newBuilder()
                .setName(credentials.user())
                .setPassword(credentials.password())
                .build();
    }

    WatchRequest watch() {
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(key(0)).setRangeEnd(afterKeys()))
                .build();
    }

    private ByteString afterKeys() {
        return ByteString.copyFromUtf8(plan.keyPrefix() + Character.MAX_VALUE);
    }

    TxnRequest txn(int key) {
        return TxnRequest.newBuilder()
                .addCompare(Compare.newBuilder()
                        .setKey(key(key))
                        .setTarget(Compare.CompareTarget.MOD)
                        .setResult(Compare.CompareResult.GREATER)
                        .setModRevision(-1))
                .addSuccess(RequestOp.newBuilder().setRequestPut(put(key)))
                .addSuccess(RequestOp.newBuilder()
                        .setRequestRange(RangeRequest.newBuilder().setKey(key(key))))
                .build();
    }

    /** Returns a transaction that puts the keys from {@code first} (inclusive) to {@code end} (exclusive). */
    TxnRequest fill(int first, int end) {
        TxnRequest.Builder fill = TxnRequest.newBuilder();
        for (int key = first; key < end; key++) {
            fill.addSuccess(RequestOp.newBuilder()
                    .setRequestPut(PutRequest.newBuilder().setKey(key(key)).setValue(valueOf(key))));
        }
        return fill.build();
    }

    /** Returns a different value for each key, because compression would shrink a store of equal values. */
    private ByteString valueOf(int key) {
        byte[] bytes = new byte[plan.valueSize()];
        new SplittableRandom(SEED + key).nextBytes(bytes);
        return UnsafeByteOperations.unsafeWrap(bytes);
    }

    private ByteString key(int number) {
        return ByteString.copyFromUtf8(plan.keyPrefix() + String.format("%08d", number));
    }
}
