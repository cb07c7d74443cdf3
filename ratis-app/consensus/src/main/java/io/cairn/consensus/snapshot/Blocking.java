package io.cairn.consensus.snapshot;

import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.peer.PeerCalls.PeerRefusalException;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs and waits for work that blocks. In a wait, a failure, a timeout or an interrupt becomes an {@link IOException}.
 */
public final class Blocking {
    public interface Call<T> {
        T run() throws IOException;
    }

    private Blocking() {}

    public static <T> CompletableFuture<T> submit(Executor executor, Call<T> call) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return call.run();
                    } catch (IOException e) {
                        throw new CompletionException(e);
                    }
                },
                executor);
    }

    /**
     * @param failure the prefix of the exception's message
     * @throws PeerRefusalException if the future failed with that exception
     */
    public static <T> T get(Future<T> future, Duration timeout, String failure) throws IOException {
        try {
            return future.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            if (e.getCause() instanceof PeerRefusalException refusal) {
                throw refusal;
            }
            throw new IOException(failure + ": " + e.getCause(), e.getCause());
        } catch (TimeoutException e) {
            throw new IOException(failure + ": timed out", e);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    public static void sleep(Clock clock, Duration time) throws IOException {
        try {
            clock.sleep(time);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private static IOException interrupted(InterruptedException e) {
        Thread.currentThread().interrupt();
        return new IOException("interrupted", e);
    }
}
