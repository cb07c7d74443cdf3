package io.cairn.system.cluster;

import io.cairn.api.etcd.LeaseGrpc;
import io.cairn.api.etcd.LeaseKeepAliveRequest;
import io.cairn.api.etcd.LeaseKeepAliveResponse;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;

/** An open keep-alive stream; responses are matched to requests by order, which etcd guarantees. */
final class KeepAliveClient implements AutoCloseable, StreamObserver<LeaseKeepAliveResponse> {
    private record Pending(long id, CompletableFuture<Long> seconds) {}

    private final Queue<Pending> pending = new ArrayDeque<>();
    private final StreamObserver<LeaseKeepAliveRequest> requests;

    KeepAliveClient(Channel channel) {
        requests = LeaseGrpc.newStub(channel).leaseKeepAlive(this);
    }

    /** Returns the granted TTL in seconds, or 0 if the lease does not exist. */
    synchronized CompletableFuture<Long> send(long id) {
        CompletableFuture<Long> seconds = new CompletableFuture<>();
        pending.add(new Pending(id, seconds));
        requests.onNext(LeaseKeepAliveRequest.newBuilder().setID(id).build());
        return seconds;
    }

    long renew(long id) {
        return LeaseStubs.get(send(id));
    }

    /** Renews ids 1 to count and returns the responses in order. */
    List<Long> renewAll(int count) {
        List<CompletableFuture<Long>> responses = new ArrayList<>();
        for (long id = 1; id <= count; id++) {
            responses.add(send(id));
        }
        return responses.stream().map(LeaseStubs::get).toList();
    }

    @Override
    public synchronized void onNext(LeaseKeepAliveResponse response) {
        Pending first = pending.remove();
        if (first.id() == response.getID()) {
            first.seconds().complete(response.getTTL());
        } else {
            first.seconds()
                    .completeExceptionally(
                            new AssertionError("response for " + response.getID() + " instead of " + first.id()));
        }
    }

    @Override
    public synchronized void onError(Throwable t) {
        pending.forEach(a -> a.seconds().completeExceptionally(t));
    }

    @Override
    public void onCompleted() {
        onError(new IllegalStateException("the server ended the stream"));
    }

    @Override
    public void close() {
        requests.onCompleted();
    }
}
