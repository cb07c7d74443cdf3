package io.cairn.consensus;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Lets a reader wait until the local state is recent enough. Each future completes with an index that this peer has
 * applied. It may complete on an RPC thread or the apply thread, so callbacks need their own executor. Thread-safe;
 * never blocks.
 */
public interface ReadBarrier {
    /**
     * Completes once the local state holds every write that any peer acknowledged before the call. Fails with
     * {@link UnavailableException}.
     */
    CompletableFuture<Long> linearizable();

    /**
     * Like {@link #linearizable}, for the heartbeat of subscribers. Any other read makes the leader send each commit to this peer
     * without delay for some seconds, which makes all writes more expensive.
     *
     * @param logPrefixes at least one. Appends to the logs whose names begin with one of them are not delayed
     */
    CompletableFuture<Long> heartbeat(List<String> logPrefixes);

    /**
     * Completes once the local state holds every write that was acknowledged up to {@code atMost} ago. If this peer
     * cannot prove that locally, it queries the leader for up to one second, and then fails with
     * {@link TooStaleException}.
     */
    CompletableFuture<Long> fresh(Duration atMost);
}
