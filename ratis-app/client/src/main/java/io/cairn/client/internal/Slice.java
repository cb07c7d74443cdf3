package io.cairn.client.internal;

import io.cairn.api.batch.BatchParts;
import io.cairn.api.batch.BatchResponse;
import io.cairn.api.batch.BatchedRequest;
import io.cairn.api.batch.BatchedResult;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Consecutive requests that were taken from a chain for one message. Immutable. */
record Slice<Q, R>(Chain<Q, R> chain, List<Chain.Request<Q, R>> requests) {
    int size() {
        return requests.size();
    }

    long bytes() {
        long bytes = 0;
        for (Chain.Request<Q, R> request : requests) {
            bytes += request.bytes();
        }
        return bytes;
    }

    Deadline deadline() {
        return requests.get(0).deadline();
    }

    List<Q> values() {
        return size() == 1
                ? List.of(requests.get(0).value())
                : requests.stream().map(Chain.Request::value).toList();
    }

    /** Returns the requests from this index on. */
    Slice<Q, R> from(int index) {
        return new Slice<>(chain, requests.subList(index, size()));
    }

    List<BatchedRequest> parts() {
        return chain.protocol.parts(chain.name(), values());
    }

    /**
     * Completes the requests with the results of their parts in a batch, and returns those that have not run. If a part
     * for several requests has failed, none of them counts as run, because the failure may belong to only one.
     *
     * @param first the index of the first part in the batch
     */
    Slice<Q, R> complete(BatchResponse response, int first, int parts) {
        int perPart = size() / parts;
        List<Q> values = values();
        for (int start = 0; start < size(); start += perPart) {
            BatchedResult result = BatchParts.result(response, first + start / perPart);
            if (result == null) {
                return from(start);
            }
            Slice<Q, R> part = new Slice<>(chain, requests.subList(start, start + perPart));
            if (result.hasError()) {
                CairnException failure = Errors.of(result.getError());
                if (perPart > 1 && failure.applied() == Applied.NO) {
                    return from(start);
                }
                part.fail(failure);
            } else {
                List<R> results = chain.protocol.results(values.subList(start, start + perPart), result);
                for (int i = 0; i < perPart; i++) {
                    part.requests.get(i).result().complete(results.get(i));
                }
            }
        }
        return from(size());
    }

    /** Completes the first requests with the results of {@link Protocol#send}. */
    void complete(List<CompletableFuture<R>> results) {
        for (int i = 0; i < results.size(); i++) {
            results.get(i).whenComplete(requests.get(i).result()::finish);
        }
    }

    void fail(Throwable failure) {
        requests.forEach(request -> request.result().completeExceptionally(failure));
    }
}
