package io.cairn.common.concurrent;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Tracks the asynchronous calls of one client or embedded peer. Keeps their callbacks off the threads that serve the
 * calls. At shutdown, waits for pending writes and callbacks. Thread-safe.
 */
public final class AsyncCalls {
    private final CallbackExecutor callbacks;
    private final Duration timeout;
    private final Supplier<RuntimeException> closedFailure;
    private final AtomicLong writes = new AtomicLong();
    private final CountDownLatch drained = new CountDownLatch(1);
    private volatile boolean closed;

    /**
     * @param timeout the maximum duration of a call
     * @param closedFailure creates the failure of a call that begins after {@link #drain}
     */
    public AsyncCalls(CallbackExecutor callbacks, Duration timeout, Supplier<RuntimeException> closedFailure) {
        this.callbacks = callbacks;
        this.timeout = timeout;
        this.closedFailure = closedFailure;
    }

    /**
     * Starts a call, and returns its {@link CallbackFuture}. Blocks first if too many callbacks are queued.
     *
     * @param write whether the call could change anything, so that {@link #drain} waits for it
     * @param map converts the result; may be the application's code
     */
    public <A, T> CompletableFuture<T> start(boolean write, Supplier<CompletableFuture<A>> call, Function<A, T> map) {
        BeforeCalls.run();
        callbacks.awaitCapacity(timeout);
        Runnable ended = write ? beginWrite() : () -> {};
        CompletableFuture<A> started;
        try {
            started = closed ? CompletableFuture.failedFuture(closedFailure.get()) : call.get();
        } catch (RuntimeException | Error e) {
            ended.run();
            throw e;
        }
        return new CallbackFuture<>(started, map, write).start(callbacks, ended);
    }

    private Runnable beginWrite() {
        writes.incrementAndGet();
        return () -> {
            if (writes.decrementAndGet() == 0 && closed) {
                drained.countDown();
            }
        };
    }

    /**
     * Rejects further calls, and waits until the writes in flight have completed and the callbacks have returned. Each
     * of the two waits takes at most the timeout. Returns early if the thread is interrupted. May be called from a
     * callback.
     */
    public void drain() {
        boolean first = !closed;
        closed = true;
        try {
            if (writes.get() > 0) {
                drained.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
            }
            // Only the first caller waits for the callbacks. Otherwise, two callbacks that both call drain() would wait
            // for each other.
            if (first) {
                callbacks.awaitIdle(timeout);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
