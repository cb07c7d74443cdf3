package io.cairn.cli.bench;

import io.cairn.api.etcd.LeaseGrantRequest;
import io.cairn.api.etcd.LeaseGrpc;
import io.cairn.api.etcd.LeaseKeepAliveRequest;
import io.cairn.api.etcd.LeaseKeepAliveResponse;
import io.grpc.Channel;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** One lease and the stream that renews it, one renewal at a time. After a failure all further renewals fail too. */
final class BenchLease implements StreamObserver<LeaseKeepAliveResponse> {
    /**
     * The TTL of the lease. It is long enough to survive an election, and short enough for the lease to expire soon
     * after the run.
     */
    private static final long TTL_SECONDS = 30;

    private final LeaseKeepAliveRequest request;
    private final StreamObserver<LeaseKeepAliveRequest> stream;
    private volatile CompletableFuture<Void> renewal = new CompletableFuture<>();

    private BenchLease(Channel channel, long id) {
        this.request = LeaseKeepAliveRequest.newBuilder().setID(id).build();
        this.stream = LeaseGrpc.newStub(channel).leaseKeepAlive(this);
    }

    static CompletableFuture<BenchLease> grant(Channel channel, Duration timeout) {
        LeaseGrantRequest grant =
                LeaseGrantRequest.newBuilder().setTTL(TTL_SECONDS).build();
        return Bench.call(channel, LeaseGrpc.getLeaseGrantMethod(), grant, timeout)
                .thenApply(granted -> new BenchLease(channel, granted.getID()));
    }

    /** Sends one renewal. The caller must set a deadline on the returned future. */
    CompletableFuture<Void> renew() {
        if (!renewal.isCompletedExceptionally()) {
            renewal = new CompletableFuture<>();
            stream.onNext(request);
        }
        return renewal;
    }

    @Override
    public void onNext(LeaseKeepAliveResponse response) {
        if (response.getTTL() > 0) {
            renewal.complete(null);
        } else {
            onError(Status.NOT_FOUND.withDescription("the lease has expired").asException());
        }
    }

    @Override
    public void onError(Throwable failure) {
        renewal.completeExceptionally(failure);
    }

    @Override
    public void onCompleted() {
        onError(Status.UNAVAILABLE
                .withDescription("the server closed the stream")
                .asException());
    }
}
