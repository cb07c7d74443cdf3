package io.cairn.client.internal;

import io.cairn.api.channel.Endpoint;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.common.concurrent.AsyncCalls;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests, either to any endpoint that works or to a given one. The methods take a function that converts the
 * response. If a caller converted it with {@code thenApply} instead, cancelling the resulting future would not cancel
 * the call.
 */
public record Calls(Connections connections, Duration requestTimeout, Duration connectTimeout, AsyncCalls application) {
    public Calls(Connections connections, Duration requestTimeout, Duration connectTimeout) {
        this(
                connections,
                requestTimeout,
                connectTimeout,
                new AsyncCalls(
                        connections.callbacks(),
                        requestTimeout,
                        () -> new IllegalStateException("the client is closed")));
    }

    /**
     * Starts a read for the application (see {@link AsyncCalls#start}). Every future that the application receives must
     * come from this method or from {@link #startWrite}.
     */
    public <A, R> CompletableFuture<R> startRead(Supplier<CompletableFuture<A>> call, Function<A, R> map) {
        return application.start(false, () -> mapped(call.get(), map), Function.identity());
    }

    /** Starts a call that may modify data. Otherwise the same as {@link #startRead}. */
    public <A, R> CompletableFuture<R> startWrite(Supplier<CompletableFuture<A>> call, Function<A, R> map) {
        return application.start(true, () -> mapped(call.get(), map), Function.identity());
    }

    /** Reads from any endpoint. Retries on others until the request timeout. */
    public <Q, A, R> CompletableFuture<R> read(MethodDescriptor<Q, A> method, Q request, Function<A, R> map) {
        return startRead(() -> anywhere(method, request, Metadata::new, Failover.Effect.NONE, requestTimeout), map);
    }

    /** Writes through any endpoint. Retries only while it is certain that nothing was applied. */
    public <Q, A, R> CompletableFuture<R> write(MethodDescriptor<Q, A> method, Q request, Function<A, R> map) {
        return startWrite(
                () -> anywhere(method, request, Metadata::new, Failover.Effect.EACH_TIME, requestTimeout), map);
    }

    /** Calls any endpoint, and retries when {@code effect} makes that safe. */
    public <Q, A> CompletableFuture<A> anywhere(
            MethodDescriptor<Q, A> method,
            Q request,
            Supplier<Metadata> headers,
            Failover.Effect effect,
            Duration timeout) {
        return new Failover<>(connections, method, request, headers, effect, timeout, connectTimeout).start();
    }

    /**
     * Sends a write while earlier writes of its session are in flight.
     *
     * @return a function that the caller calls once the earlier writes have ended. Only then is the write retried
     */
    public <Q, A> Supplier<CompletableFuture<A>> pipeline(
            MethodDescriptor<Q, A> method, Q request, SessionPool.Session session, Duration timeout) {
        return new Failover<>(
                        connections, method, request, session::headers, Failover.Effect.ONCE, timeout, connectTimeout)
                .startPipelined();
    }

    /** Reads from one endpoint, without retries. */
    public <Q, A, R> CompletableFuture<R> at(
            String endpoint, MethodDescriptor<Q, A> method, Q request, Function<A, R> map) {
        return at(endpoint, method, request, false, requestTimeout, map);
    }

    /** Writes through one endpoint, without retries. */
    public <Q, A, R> CompletableFuture<R> change(
            String endpoint, MethodDescriptor<Q, A> method, Q request, Function<A, R> map) {
        return at(endpoint, method, request, true, requestTimeout, map);
    }

    /**
     * Calls one endpoint, without retries.
     *
     * @param changes whether the call has an effect, so that a lost response leaves its outcome unknown
     */
    public <Q, A, R> CompletableFuture<R> at(
            String endpoint,
            MethodDescriptor<Q, A> method,
            Q request,
            boolean changes,
            Duration timeout,
            Function<A, R> map) {
        Supplier<CompletableFuture<A>> call = () -> only(endpoint, method, request, changes, timeout);
        return changes ? startWrite(call, map) : startRead(call, map);
    }

    /**
     * Calls one endpoint like {@link #at}, but for the client's internal use. The result completes on a network thread.
     */
    <Q, A> CompletableFuture<A> only(
            String endpoint, MethodDescriptor<Q, A> method, Q request, boolean changes, Duration timeout) {
        Endpoint target = Endpoint.parse(endpoint);
        CompletableFuture<A> result = new PendingCall<>(changes);
        BiConsumer<Attempt<Q, A>, Status> end = (done, status) -> {
            A response = done.response();
            if (status.isOk() && response != null) {
                result.complete(response);
            } else {
                result.completeExceptionally(Errors.of(lost(status), done.sent(), changes, target.text()));
            }
        };
        BiConsumer<Attempt<Q, A>, Status> first = (done, status) -> {
            if (connections.mayReauthenticate(status)) {
                send(new Attempt<>(connections.toPeer(target), method, timeout.toNanos(), end), request, result);
            } else {
                end.accept(done, status);
            }
        };
        try {
            send(new Attempt<>(connections.toPeer(target), method, timeout.toNanos(), first), request, result);
        } catch (CairnException refused) {
            result.completeExceptionally(refused);
        }
        return result;
    }

    private static <Q, A> void send(Attempt<Q, A> attempt, Q request, CompletableFuture<A> result) {
        attempt.send(request, new Metadata(), false);
        result.whenComplete((response, failure) -> {
            if (result.isCancelled()) {
                attempt.cancel();
            }
        });
    }

    /** Blocks until the call completes. The wait is bounded, because every call has a deadline. */
    public static <T> T await(CompletableFuture<T> call) {
        try {
            return get(call);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            Applied applied = PendingCall.isRead(call) ? Applied.NO : Applied.UNKNOWN;
            throw new CairnException(Kind.CANCELLED, applied, "interrupted while waiting", e);
        }
    }

    /** Like {@link #await}, but propagates interruption. */
    public static <T> T get(CompletableFuture<T> call) throws InterruptedException {
        try {
            return call.get();
        } catch (InterruptedException e) {
            call.cancel(true);
            throw e;
        } catch (ExecutionException e) {
            if (e.getCause() instanceof CairnException failure) {
                throw Errors.rethrown(failure);
            }
            if (e.getCause() instanceof IllegalStateException closed) {
                throw closed;
            }
            throw new IllegalStateException(e.getCause());
        }
    }

    /** Maps a call's response. Cancelling the result cancels the call. */
    public static <A, R> CompletableFuture<R> mapped(CompletableFuture<A> call, Function<A, R> map) {
        CompletableFuture<R> mapped = call.thenApply(map);
        mapped.whenComplete((response, failure) -> {
            if (mapped.isCancelled()) {
                call.cancel(true);
            }
        });
        return mapped;
    }

    /** Unwraps the {@code CompletionException} that a future may pass to its callbacks. */
    public static @Nullable Throwable cause(@Nullable Throwable failure) {
        return failure instanceof CompletionException ? failure.getCause() : failure;
    }

    /**
     * Returns the error status for a call that had no response. OK becomes INTERNAL, since it means a broken server.
     */
    public static Status lost(Status status) {
        return status.isOk()
                ? Status.INTERNAL.withDescription("the server closed the call without a response")
                : status;
    }
}
