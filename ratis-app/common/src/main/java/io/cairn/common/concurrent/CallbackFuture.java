package io.cairn.common.concurrent;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * The future that an application gets for a call. It completes on an executor for callbacks, and not on the thread that ends the call. A
 * thread that waits for it completes it instead, which saves a thread switch and lets one callback wait for the result of another call.
 * Cancelling it cancels the call.
 *
 * @param <A> the result of the call
 * @param <T> what the application gets
 */
public final class CallbackFuture<A, T> extends CompletableFuture<T> {
    private final CompletableFuture<A> call;
    private final Function<A, T> map;
    private final boolean write;
    private final AtomicInteger waiters = new AtomicInteger();

    /** Completes when the call has ended, or the application has completed this future. */
    private final CompletableFuture<Void> ended = new CompletableFuture<>();

    CallbackFuture(CompletableFuture<A> call, Function<A, T> map, boolean write) {
        this.call = call;
        this.map = map;
        this.write = write;
    }

    /** Returns a future with the outcome of an event that is no call. */
    public static <T> CompletableFuture<T> of(CompletableFuture<T> event, Executor callbacks) {
        return new CallbackFuture<>(event, Function.identity(), false).start(callbacks, () -> {});
    }

    /** @param handedOver runs when the call has ended, and its outcome is on its way to the application */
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

    /** Whether the call could change anything. */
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

    /** Whoever waits for a future that depends on a call completes the call's future too. It could otherwise be queued behind many blocked callbacks. */
    private static final class Dependent<U> extends CompletableFuture<U> {
        private final CallbackFuture<?, ?> source;

        Dependent(CallbackFuture<?, ?> source) {
            this.source = source;
        }

        @Override
        public <V> CompletableFuture<V> newIncompleteFuture() {
            return new Dependent<>(source);
        }

        /** Counts the caller as a waiter of the source, and returns a future that completes when either of the two has ended. */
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
