package io.cairn.common.concurrent;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;

/** Runs tasks one at a time, now or later. Thread-safe. Once it is closed, new tasks are dropped. */
public interface Scheduler extends Executor, AutoCloseable {
    /** Runs a task once after the delay, unless the returned future is cancelled first. */
    Future<?> schedule(Duration delay, Runnable task);

    /**
     * Runs a task after each period, counted from the end of its previous run, until the returned future is cancelled.
     */
    Future<?> every(Duration period, Runnable task);

    /** Returns a copy of a future that fails with a {@link TimeoutException} unless it completes within the timeout. */
    default <T> CompletableFuture<T> withTimeout(CompletableFuture<T> future, Duration timeout) {
        CompletableFuture<T> copy = future.copy();
        Future<?> timer = schedule(timeout, () -> copy.completeExceptionally(new TimeoutException()));
        copy.whenComplete((result, failure) -> timer.cancel(false));
        return copy;
    }

    /** Drops the pending tasks and interrupts the running one. Does not wait for it. */
    @Override
    void close();

    /**
     * Like {@link #close}, but waits up to the timeout for the running task to end. The default suits tasks that never
     * block.
     */
    default void closeAndAwait(Duration timeout) {
        close();
    }
}
