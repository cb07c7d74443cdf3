package io.cairn.consensus.ratis.workaround;

import io.cairn.common.concurrent.DaemonThreads;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.function.LongFunction;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.exceptions.TimeoutIOException;
import org.apache.ratis.util.JavaUtils;
import org.apache.ratis.util.Timestamp;

/**
 * Ratis never cancels the timer of a snapshot request. When the timer expires, it fails whichever request is pending
 * then, even one that has just begun.
 */
public final class StaleTimeouts {
    private StaleTimeouts() {}

    /**
     * Sends a request, and sends it again if it times out early.
     *
     * @param closed a future that completes when the Raft log closes. This ends the retries, which could otherwise
     *     reach the Raft log that a snapshot install opens.
     * @param request a function that sends the request with the given timeout in milliseconds
     */
    public static CompletableFuture<RaftClientReply> retry(
            Duration timeout, Future<?> closed, LongFunction<CompletableFuture<RaftClientReply>> request) {
        Timestamp start = Timestamp.currentTime();
        // A retry must not block the thread of Ratis' timers.
        Executor newThread = task -> DaemonThreads.start("purge-retry", task);
        return request.apply(timeout.toMillis())
                .exceptionallyComposeAsync(
                        failure -> {
                            Duration left = timeout.minusMillis(start.elapsedTimeMs());
                            return isTimeout(failure) && left.isPositive() && !closed.isDone()
                                    ? retry(left, closed, request)
                                    : CompletableFuture.failedFuture(failure);
                        },
                        newThread);
    }

    private static boolean isTimeout(Throwable failure) {
        return JavaUtils.unwrapCompletionException(failure) instanceof TimeoutIOException;
    }
}
