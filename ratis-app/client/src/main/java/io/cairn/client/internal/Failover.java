package io.cairn.client.internal;

import io.cairn.api.channel.Endpoint;
import io.cairn.api.machine.MachineGrpc;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.common.concurrent.Delays;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One call that fails over between endpoints until it succeeds or its deadline passes. A write is retried only if the
 * last attempt certainly changed nothing, or if the cluster recognizes duplicates of the write. A write is therefore
 * never applied twice.
 */
public final class Failover<Q, A> {
    /**
     * The pause after all endpoints have failed. It is short compared with an election, and long compared with a call.
     */
    static final Duration PAUSE = Duration.ofMillis(100);

    /**
     * The minimum time that must be left to start another attempt. If the deadline cut an attempt short, the outcome of
     * the write would change from "not applied" to "unknown".
     */
    private static final Duration LAST_ATTEMPT = Duration.ofMillis(500);

    /**
     * {@link #LAST_ATTEMPT} is capped at the request timeout divided by this value. For example, with a request timeout
     * of 1 s, an attempt needs only 250 ms.
     */
    private static final int LAST_ATTEMPT_DIVISOR = 4;

    /**
     * The executor that runs the next attempt after the pause. Tasks run on the timer thread, so they must not block.
     */
    private static final Executor AFTER_PAUSE = Delays.after(PAUSE.toMillis(), TimeUnit.MILLISECONDS);

    /** The effect of a duplicate request. */
    public enum Effect {
        /** A duplicate has no effect that matters to the caller. */
        NONE,
        /** A duplicate would be applied again. */
        EACH_TIME,
        /** The cluster would recognize a duplicate and apply the request only once. */
        ONCE
    }

    private final Connections connections;
    private final MethodDescriptor<Q, A> method;
    private final Q request;
    private final Supplier<Metadata> headers;
    private final Effect effect;
    private final long deadlineNanos;
    private final long lastAttemptNanos;
    private final long reachableByNanos;
    private final CompletableFuture<A> result;

    /** Completes once no earlier write of the session is in flight. Until then, the result of an attempt is ignored. */
    private final CompletableFuture<Void> oldest = new CompletableFuture<>();

    private volatile @Nullable Attempt<Q, A> running;
    private volatile boolean reachedOne;
    private volatile boolean reauthenticated;
    private final AtomicInteger attempts = new AtomicInteger();

    /** Whether an attempt may have been, or may yet be, applied. A later rejection does not rule that out. */
    private volatile boolean inDoubt;

    Failover(
            Connections connections,
            MethodDescriptor<Q, A> method,
            Q request,
            Supplier<Metadata> headers,
            Effect effect,
            Duration requestTimeout,
            Duration connectTimeout) {
        this.connections = connections;
        this.method = method;
        this.request = request;
        this.headers = headers;
        this.effect = effect;
        this.result = new PendingCall<>(effect != Effect.NONE);
        long now = System.nanoTime();
        this.deadlineNanos = now + requestTimeout.toNanos();
        this.lastAttemptNanos =
                deadlineNanos - Math.min(LAST_ATTEMPT.toNanos(), requestTimeout.toNanos() / LAST_ATTEMPT_DIVISOR);
        this.reachableByNanos = now + Math.min(connectTimeout.toNanos(), requestTimeout.toNanos());
    }

    CompletableFuture<A> start() {
        oldest.complete(null);
        attempt();
        result.whenComplete((response, failure) -> {
            Attempt<Q, A> last = running;
            if (result.isCancelled() && last != null) {
                last.cancel();
            }
        });
        return result;
    }

    /** See {@link Calls#pipeline}. */
    Supplier<CompletableFuture<A>> startPipelined() {
        attempt();
        return () -> {
            oldest.complete(null);
            return result;
        };
    }

    private void attempt() {
        if (result.isDone()) {
            return;
        }
        Endpoint endpoint = connections.current();
        try {
            int untried = untriedEndpoints();
            long timeoutNanos = attemptNanos(untried);
            Attempt<Q, A> attempt = new Attempt<>(
                    connections.to(endpoint),
                    method,
                    timeoutNanos,
                    (done, status) -> oldest.thenRun(() -> done(done, status, endpoint)));
            running = attempt;
            attempt.send(request, headers.get(), !oldest.isDone());
            if (effect == Effect.EACH_TIME && untried > 1) {
                // A write that cannot be retried gets the whole timeout once it is sent. Connecting gets only this
                // endpoint's share, so that a frozen peer does not use up the timeout.
                attempt.abandonUnlessSentWithin(timeoutNanos / untried);
            }
            if (result.isCancelled()) {
                // The cancellation may have come before there was an attempt to cancel.
                attempt.cancel();
            }
        } catch (IllegalStateException closed) {
            result.completeExceptionally(inDoubt ? Errors.with(Errors.closed(closed), Applied.UNKNOWN) : closed);
        }
    }

    /** Returns the number of endpoints that this round has not tried, including the current one. */
    private int untriedEndpoints() {
        int endpoints = connections.endpoints().size();
        return endpoints - attempts.get() % endpoints;
    }

    /**
     * Returns the timeout of this attempt. Retryable calls split the remaining time among this round's untried
     * endpoints.
     */
    private long attemptNanos(int untried) {
        long left = Math.max(1, deadlineNanos - System.nanoTime());
        long most = untried == 1 ? left : left / 3 * 2;
        return switch (effect) {
            // A state machine query gets most of the time, so that an endless query times out on its peer. Otherwise
            // the client would retry it, and it would occupy a thread on every peer.
            case NONE -> method.equals(MachineGrpc.getQueryMethod()) ? most : left / untried;
            // The attempt gets most of the time. A retry also goes through the Raft log, so on a slow cluster it would
            // be no faster.
            case ONCE -> most;
            case EACH_TIME -> left;
        };
    }

    private void done(Attempt<Q, A> attempt, Status status, Endpoint endpoint) {
        A response = attempt.response();
        if (status.isOk() && response != null) {
            result.complete(response);
            return;
        }
        if (!reauthenticated && connections.mayReauthenticate(status)) {
            reauthenticated = true;
            attempt();
            return;
        }
        attempts.incrementAndGet();
        reachedOne |= attempt.sent();
        CairnException failure = connections.failureAt(endpoint, status, attempt.sent(), effect != Effect.NONE);
        if (failure.kind() == CairnException.Kind.NO_SPACE
                && method.getFullMethodName().startsWith("cairn.")) {
            // Only the RPCs of etcd's API apply the write that crosses the quota; Cairn's own RPCs do not.
            failure = Errors.with(failure, Applied.NO);
        }
        boolean settled = effect == Effect.ONCE && Errors.isRemembered(failure.kind());
        inDoubt = !settled && (inDoubt || failure.applied() == Applied.UNKNOWN);
        if (failure.isTransient()) {
            connections.failOver(endpoint);
        }
        if (!mayRetry(failure)) {
            result.completeExceptionally(
                    inDoubt && failure.applied() == Applied.NO ? Errors.with(failure, Applied.UNKNOWN) : failure);
        } else if (attempts.get() % connections.endpoints().size() == 0) {
            AFTER_PAUSE.execute(this::attempt);
        } else {
            attempt();
        }
    }

    private boolean mayRetry(CairnException failure) {
        boolean safe = effect != Effect.EACH_TIME || !inDoubt;
        return safe && failure.isTransient() && !outOfTime();
    }

    /**
     * Returns whether too little time is left for another attempt, or no endpoint was reached within the connect
     * timeout.
     */
    private boolean outOfTime() {
        long now = System.nanoTime();
        boolean roundDone = attempts.get() % connections.endpoints().size() == 0;
        boolean unreachable = !reachedOne && roundDone && now - reachableByNanos >= 0;
        return unreachable || now + PAUSE.toNanos() - lastAttemptNanos >= 0;
    }
}
