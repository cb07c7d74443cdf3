package io.cairn.cli.bench;

import io.cairn.api.etcd.WatchGrpc;
import io.cairn.api.etcd.WatchRequest;
import io.cairn.api.etcd.WatchResponse;
import io.grpc.Channel;
import io.grpc.stub.StreamObserver;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A group of watches on the same keys, each on its own stream. Signals when all of them have received a revision.
 * Thread-safe.
 */
final class BenchWatchers {
    /** The number of watches. It simulates a mid-sized cluster whose nodes all watch the same configuration. */
    static final int COUNT = 100;

    private final Map<Long, Delivery> deliveries = new ConcurrentHashMap<>();

    /**
     * Tracks the delivery of one revision. Events can arrive before the response to their put, so the writer is counted
     * in addition to the watches.
     */
    private record Delivery(AtomicInteger missing, CompletableFuture<Void> done) {
        Delivery() {
            this(new AtomicInteger(COUNT + 1), new CompletableFuture<>());
        }
    }

    /**
     * Opens one watch, which stays open until its channel is closed. The future completes when the server has confirmed
     * the watch.
     */
    CompletableFuture<Void> open(Channel channel, WatchRequest request) {
        CompletableFuture<Void> created = new CompletableFuture<>();
        StreamObserver<WatchResponse> responses = new StreamObserver<>() {
            @Override
            public void onNext(WatchResponse response) {
                if (response.getCanceled()) {
                    onError(new IllegalStateException(response.getCancelReason()));
                }
                created.complete(null);
                response.getEventsList().forEach(event -> arrive(event.getKv().getModRevision()));
            }

            @Override
            public void onError(Throwable failure) {
                created.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {}
        };
        WatchGrpc.newStub(channel).watch(responses).onNext(request);
        return created;
    }

    /**
     * Records that the writer or one watch has seen a revision. Each of them calls this method once per revision. The
     * future completes when all of them have done so, and never completes if a watch has been closed.
     */
    CompletableFuture<Void> arrive(long revision) {
        Delivery delivery = deliveries.computeIfAbsent(revision, first -> new Delivery());
        if (delivery.missing().decrementAndGet() == 0) {
            deliveries.remove(revision);
            delivery.done().complete(null);
        }
        return delivery.done();
    }
}
