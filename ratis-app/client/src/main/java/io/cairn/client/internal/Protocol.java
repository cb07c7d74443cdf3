package io.cairn.client.internal;

import io.cairn.api.batch.BatchedRequest;
import io.cairn.api.batch.BatchedResult;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Defines how one kind of request is measured and sent.
 *
 * @param <Q> a request, such as an append
 * @param <R> its result
 */
public interface Protocol<Q, R> {
    /** Returns the size that counts against the limits of a message and of the queue. */
    long bytes(Q request);

    /** Returns whether the request could make its whole message fail, so that it must be sent alone. */
    default boolean isConditional(Q request) {
        return false;
    }

    /**
     * Sends consecutive requests of one chain in a call of their own, and retries it when that is safe.
     *
     * @param name the name of the chain, such as a log
     * @return one completed future per request for a non-empty prefix of the requests. The others were not applied
     */
    CompletableFuture<List<CompletableFuture<R>>> send(
            String name, List<Q> requests, SessionPool.Series series, Deadline deadline);

    /** Returns whether {@link #sendPipelined} can succeed. */
    default boolean isPipelined() {
        return false;
    }

    /**
     * Sends requests while earlier ones of their chain are in flight.
     *
     * @return null if they were not sent, or else a function to call once the earlier calls have ended. It returns the same as {@link #send}
     */
    default @Nullable Supplier<CompletableFuture<List<CompletableFuture<R>>>> sendPipelined(
            String name, List<Q> requests, SessionPool.Series series, Deadline deadline) {
        return null;
    }

    /** Converts consecutive requests for a batch: either into one part for each, or into one part for all. */
    List<BatchedRequest> parts(String name, List<Q> requests);

    /** Returns one result for each request of a successful part. */
    List<R> results(List<Q> requests, BatchedResult result);
}
