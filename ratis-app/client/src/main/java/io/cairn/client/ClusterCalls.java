package io.cairn.client;

import io.cairn.api.etcd.LeaseGrantRequest;
import io.cairn.api.etcd.LeaseGrantResponse;
import io.cairn.api.etcd.LeaseGrpc;
import io.cairn.api.etcd.LeaseRevokeRequest;
import io.cairn.api.etcd.TxnRequest;
import io.cairn.api.log.ClaimCursorRequest;
import io.cairn.api.log.CursorName;
import io.cairn.api.log.CursorResponse;
import io.cairn.api.log.DescribeCursorResponse;
import io.cairn.api.log.LogGrpc;
import io.cairn.api.log.ReadRequest;
import io.cairn.api.log.ReadResponse;
import io.cairn.api.log.StoredRecord;
import io.cairn.api.log.TakeJobsRequest;
import io.cairn.api.log.TakeJobsResponse;
import io.cairn.client.internal.Calls;
import io.cairn.client.internal.Failover;
import io.cairn.client.internal.FollowStream;
import io.cairn.client.internal.engine.Cluster;
import io.grpc.Metadata;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The calls of consumers and workers. They complete on network threads, so the application's callbacks cannot delay them. */
record ClusterCalls(Calls calls, KvCalls keys, FollowStream subscribers) implements Cluster {
    @Override
    public CompletableFuture<ReadResponse> read(ReadRequest request) {
        return keys.read(LogGrpc.getReadMethod(), request);
    }

    @Override
    public CompletableFuture<DescribeCursorResponse> describe(CursorName cursor) {
        return keys.read(LogGrpc.getDescribeCursorMethod(), cursor);
    }

    @Override
    public CompletableFuture<CursorResponse> claim(ClaimCursorRequest request) {
        return keys.write(LogGrpc.getClaimCursorMethod(), request);
    }

    @Override
    public CompletableFuture<TakeJobsResponse> take(TakeJobsRequest request) {
        return keys.write(LogGrpc.getTakeJobsMethod(), request);
    }

    @Override
    public CompletableFuture<?> commit(TxnRequest request) {
        return keys.commit(request);
    }

    @Override
    public CompletableFuture<Long> grant(long ttlSeconds) {
        LeaseGrantRequest request = LeaseGrantRequest.newBuilder()
                .setTTL(ttlSeconds)
                .setForCursors(true)
                .build();
        return calls.anywhere(
                        LeaseGrpc.getLeaseGrantMethod(),
                        request,
                        Metadata::new,
                        Failover.Effect.EACH_TIME,
                        calls.requestTimeout())
                .thenApply(LeaseGrantResponse::getID);
    }

    @Override
    public CompletableFuture<?> renew(long lease) {
        return new Leases(calls).async().renewInBackground(lease);
    }

    @Override
    public CompletableFuture<?> revoke(long lease) {
        LeaseRevokeRequest request =
                LeaseRevokeRequest.newBuilder().setID(lease).build();
        return calls.anywhere(
                LeaseGrpc.getLeaseRevokeMethod(), request, Metadata::new, Failover.Effect.NONE, calls.requestTimeout());
    }

    @Override
    public Subscription follow(CursorName shard, CursorResponse acquired, Runnable listener) {
        return new Pushed(subscribers.subscribe(shard, acquired, listener));
    }

    @Override
    public Subscription watch(CursorName cursor, Runnable listener) {
        return new Pushed(subscribers.watch(cursor, listener));
    }

    @Override
    public Subscription awaitJobs(CursorName queue, Runnable listener) {
        return new Pushed(subscribers.awaitJobs(queue, listener));
    }

    private record Pushed(FollowStream.Subscription subscription) implements Subscription {
        @Override
        public List<StoredRecord> poll() {
            return subscription.poll().records();
        }

        @Override
        public boolean isCaughtUp() {
            return subscription.isCaughtUp();
        }

        @Override
        public boolean hasFailed() {
            return subscription.hasFailed();
        }

        @Override
        public void close() {
            subscription.close();
        }
    }
}
