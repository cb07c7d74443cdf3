package io.cairn.common.concurrent;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * The future that an application gets for a call. Cancelling it cancels the call.
 *
 * <p>It completes on the callback executor, not on the thread that completes the call. If a thread is waiting for it,
 * that thread completes it instead. This saves a thread switch, and lets a callback wait for another call's result.
 *
 * @param <A> the result of the call
 * @param <T> the result that the application receives
 */
public final class CallbackFuture<A, T> extends CompletableFuture<T> {
    private final CompletableFuture<A> call;
    private final Function<A, T> map;
    private final boolean write;
    private final AtomicInteger waiters = new AtomicInteger();

    /** Completes when the call has completed, or the application has completed this future. */
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    CallbackFuture(CompletableFuture<A> call, Function<A, T> map, boolean write) {
        this.call = call;
        this.map = map;
        this.write = write;
    }

    /** Wraps the future of an event that is not a call. The returned future completes on the callback executor. */
    public static <T> CompletableFuture<T> of(CompletableFuture<T> event, Executor callbacks) {
        return new CallbackFuture<>(event, Function.identity(), false).start(callbacks, () -> {});
    }

    /**
     * Arranges for this future to complete after the call.
     *
     * @param handedOver runs once the call has completed and the delivery of its outcome is scheduled
     */
    CompletableFuture<T> start(Executor callbacks, Runnable handedOver) {
        if (call.isDone()) {
            settle();
            handedOver.run();
            return this;
        }
        call.handle((result, failure) -> {
            boolean awaited = waiters.get() > 0;
            ended.complete(null);
            if (!awaited) {
                callbacks.execute(this::settle);
            }
            handedOver.run();
            return null;
        });
        return this;
    }

    /** Returns whether the call may modify data. */
    public boolean isWrite() {
        return write;
    }

    private void settle() {
        if (call.isDone() && !isDone()) {
            call.handle((result, failure) -> failure == null ? completeWith(result) : completeExceptionally(failure));
        }
    }

    private boolean completeWith(A result) {
        T value;
        try {
            value = map.apply(result);
        } catch (RuntimeException | Error e) {
            return completeExceptionally(e);
        }
        return complete(value);
    }

    @Override
    public T get() throws InterruptedException, ExecutionException {
        waiters.incrementAndGet();
        try {
            if (!isDone()) {
                ended.get();
            }
        } finally {
            leave();
        }
        return super.get();
    }

    @Override
    public T get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        waiters.incrementAndGet();
        try {
            if (!isDone()) {
                ended.get(timeout, unit);
            }
        } finally {
            leave();
        }
        return super.get();
    }

    @Override
    public T join() {
        waiters.incrementAndGet();
        try {
            if (!isDone()) {
                ended.join();
            }
        } finally {
            leave();
        }
        return super.join();
    }

    private void leave() {
        waiters.decrementAndGet();
        settle();
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new Dependent<>(this);
    }

    /**
     * A future that is derived from a call's future. A thread that waits for it also completes the call's future, whose
     * completion could otherwise be queued behind many blocked callbacks.
     */
    private static final class Dependent<U> extends CompletableFuture<U> {
        private final CallbackFuture<?, ?> source;

        Dependent(CallbackFuture<?, ?> source) {
            this.source = source;
        }

        @Override
        public <V> CompletableFuture<V> newIncompleteFuture() {
            return new Dependent<>(source);
        }

        /**
         * Registers the caller as a waiter of the source. Returns a future that completes when the call or this future
         * has completed.
         */
        private CompletableFuture<?> enter() {
            source.waiters.incrementAndGet();
            CompletableFuture<Void> either = new CompletableFuture<>();
            source.ended.thenRun(() -> either.complete(null));
            handle((result, failure) -> either.complete(null));
            return either;
        }

        @Override
        public U get() throws InterruptedException, ExecutionException {
            try {
                enter().get();
            } finally {
                source.leave();
            }
            return super.get();
        }

        @Override
        public U get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
            long began = System.nanoTime();
            try {
                enter().get(timeout, unit);
            } finally {
                source.leave();
            }
            return super.get(unit.toNanos(timeout) - (System.nanoTime() - began), TimeUnit.NANOSECONDS);
        }

        @Override
        public U join() {
            try {
                enter().join();
            } finally {
                source.leave();
            }
            return super.join();
        }
    }

    @Override
    public boolean complete(T value) {
        return release(super.complete(value));
    }

    @Override
    public boolean completeExceptionally(Throwable failure) {
        return release(super.completeExceptionally(failure));
    }

    @Override
    public boolean cancel(boolean interrupt) {
        boolean cancelled = release(super.cancel(interrupt));
        if (cancelled) {
            call.cancel(interrupt);
        }
        return cancelled;
    }

    private boolean release(boolean completed) {
        ended.complete(null);
        return completed;
    }
}
