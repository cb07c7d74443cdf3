package io.cairn.client.internal;

import com.google.protobuf.MessageLite;
import io.cairn.api.batch.BatchedRequest;
import io.cairn.api.batch.BatchedResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * A kind of request that has no order, such as a put.
 *
 * @param sender sends one request in a call of its own
 */
public record SingleRequests<Q extends MessageLite, R>(
        BiFunction<Q, Deadline, CompletableFuture<R>> sender,
        BiFunction<BatchedRequest.Builder, Q, BatchedRequest.Builder> part,
        Function<BatchedResult, R> result)
        implements Protocol<Q, R> {
    /** The bytes counted for each request in addition to its length, for its framing. */
    private static final int OVERHEAD = 64;

    @Override
    public long bytes(Q request) {
        return (long) request.getSerializedSize() + OVERHEAD;
    }

    @Override
    public CompletableFuture<List<CompletableFuture<R>>> send(
            String name, List<Q> requests, SessionPool.Series series, Deadline deadline) {
        return Calls.mapped(
                sender.apply(requests.get(0), deadline),
                response -> List.of(CompletableFuture.completedFuture(response)));
    }

    @Override
    public List<BatchedRequest> parts(String name, List<Q> requests) {
        return List.of(part.apply(BatchedRequest.newBuilder(), requests.get(0)).build());
    }

    @Override
    public List<R> results(List<Q> requests, BatchedResult part) {
        return List.of(result.apply(part));
    }
}
