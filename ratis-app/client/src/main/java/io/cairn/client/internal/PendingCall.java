package io.cairn.client.internal;

import io.cairn.common.concurrent.CallbackFuture;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The future of a call. This future and those derived from it record whether the call is a write, because a write that
 * its caller abandons may still be applied.
 */
public final class PendingCall<T> extends CompletableFuture<T> {
    private final boolean write;

    /** @param write whether the request could change anything */
    public PendingCall(boolean write) {
        this.write = write;
    }

    /** Returns whether the call is known to be read-only. */
    static boolean isRead(CompletableFuture<?> call) {
        return call instanceof PendingCall<?> pending && !pending.write
                || call instanceof CallbackFuture<?, ?> started && !started.isWrite();
    }

    /** Passes the step's response or unwrapped failure to {@code then}. Cancelling this call cancels the step. */
    public <S> void after(CompletableFuture<S> step, BiConsumer<S, @Nullable Throwable> then) {
        whenComplete((response, failure) -> {
            if (isCancelled()) {
                step.cancel(true);
            }
        });
        step.whenComplete((response, failure) -> then.accept(response, Calls.cause(failure)));
    }

    /** Completes with the outcome of this final step. */
    public void finishWith(CompletableFuture<T> step) {
        after(step, this::finish);
    }

    /** Completes with the failure, or with the response if the failure is null. */
    public void finish(T response, @Nullable Throwable failure) {
        if (failure == null) {
            complete(response);
        } else {
            completeExceptionally(failure);
        }
    }

    @Override
    public <U> CompletableFuture<U> newIncompleteFuture() {
        return new PendingCall<>(write);
    }
}
