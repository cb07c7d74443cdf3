package io.cairn.server.etcd.concurrency;

import static io.cairn.server.rpc.WireBytes.fromWire;
import static io.cairn.server.rpc.WireBytes.toWire;

import io.cairn.api.error.ApiError;
import io.cairn.api.etcd.lock.LockGrpc;
import io.cairn.api.etcd.lock.LockRequest;
import io.cairn.api.etcd.lock.LockResponse;
import io.cairn.api.etcd.lock.UnlockRequest;
import io.cairn.api.etcd.lock.UnlockResponse;
import io.cairn.common.Bytes;
import io.cairn.server.etcd.lease.LeaseTimes;
import io.cairn.server.etcd.watch.WatchPump;
import io.cairn.server.rpc.Replies;
import io.cairn.server.rpc.ServiceContext;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.keys.DeleteRange;
import io.cairn.store.keys.Put;
import io.cairn.store.keys.Range;
import io.cairn.store.keys.Txn;
import io.cairn.store.model.KeyValue;
import io.cairn.store.model.Outcome;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** etcd's Lock service. Handlers run on event loops and never block, however long a client waits for its lock. */
public final class LockService extends LockGrpc.LockImplBase {
    private static final String EXPIRED = "mutex: session is expired";

    private final ServiceContext context;
    private final LeaseTimes leases;
    private final WatchPump pump;
    private final Replies replies;

    public LockService(ServiceContext context, LeaseTimes leases, WatchPump pump) {
        this.context = context;
        this.leases = leases;
        this.pump = pump;
        this.replies = context.replies();
    }

    /** @param revision the revision at which the lock was acquired */
    private record Locked(Bytes key, long revision) {}

    @Override
    public void lock(LockRequest request, StreamObserver<LockResponse> call) {
        if (context.rejectIfInvalid(new UntypedCall<>(call), null, request)) {
            return;
        }
        CompletableFuture<Void> cancelled = new CompletableFuture<>();
        ((ServerCallStreamObserver<LockResponse>) call).setOnCancelHandler(() -> cancelled.complete(null));
        Candidates candidates = Candidates.of(fromWire(request.getName()));
        LeasedKeyQueue own = new LeasedKeyQueue(context, leases, pump);
        CompletableFuture<Locked> locked =
                own.lease(request.getLease()).thenCompose(lease -> lock(own, candidates, lease, cancelled));
        replies.later(
                locked,
                new UntypedCall<>(call),
                held -> LockResponse.newBuilder()
                        .setHeader(context.header(held.revision()))
                        .setKey(toWire(held.key()))
                        .build());
    }

    private CompletableFuture<Locked> lock(
            LeasedKeyQueue own, Candidates candidates, long lease, CompletableFuture<Void> cancelled) {
        Bytes key = candidates.key(lease);
        Range ownKey = Range.of(KeyRange.single(key));
        Put put = new Put(key, Bytes.EMPTY, lease, false, false, false);
        Txn enter = new Txn(
                List.of(Candidates.createdAt(key, 0)),
                List.of(put, candidates.oldest()),
                List.of(ownKey, candidates.oldest()));
        return own.execute(enter).thenCompose(outcome -> {
            Outcome.Txn entered = (Outcome.Txn) outcome;
            long created = entered.succeeded()
                    ? entered.revision()
                    : Objects.requireNonNull(Candidates.first(entered.outcomes().get(0)))
                            .createRevision();
            KeyValue oldest = Candidates.first(entered.outcomes().get(1));
            if (oldest == null || oldest.createRevision() == created) {
                return CompletableFuture.completedFuture(new Locked(key, entered.revision()));
            }
            return own.awaitTurn(candidates, key, created, EXPIRED, cancelled)
                    .whenComplete((revision, failure) -> {
                        // A client that cancelled its call just as it acquired the lock will never release that lock.
                        if (failure != null || cancelled.isDone()) {
                            own.withdraw(key, created);
                        }
                    })
                    .thenApply(revision -> new Locked(key, revision));
        });
    }

    @Override
    public void unlock(UnlockRequest request, StreamObserver<UnlockResponse> call) {
        if (request.getKey().isEmpty()) {
            replies.fail(new UntypedCall<>(call), ApiError.EMPTY_KEY.exception());
            return;
        }
        DeleteRange delete = new DeleteRange(KeyRange.single(fromWire(request.getKey())), false);
        replies.later(
                new LeasedKeyQueue(context, leases, pump).release(delete),
                new UntypedCall<>(call),
                outcome -> UnlockResponse.newBuilder()
                        .setHeader(context.header(outcome.revision()))
                        .build());
    }
}
