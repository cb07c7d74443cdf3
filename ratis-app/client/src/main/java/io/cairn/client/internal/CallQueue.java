package io.cairn.client.internal;

import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.grpc.Context;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Applies backpressure to a client's calls. A bounded number of calls are in flight, a bounded number wait in order,
 * and further calls are rejected. The queue needs no timer to expire waiting calls. All calls have the same timeout, so
 * a waiting call gets its turn before its own deadline. Thread-safe.
 */
public final class CallQueue {
    /**
     * The maximum number of calls in flight, which is enough to fill Raft log entries. A client at this limit uses 1/64
     * of the cluster's sessions.
     */
    static final int IN_FLIGHT_MAX = 256;

    /**
     * The maximum number of waiting calls. It is roughly the number of requests that a cluster serves within the
     * default timeout.
     */
    static final int WAITING_MAX = 65_536;

    /**
     * A call is sent only if its remaining time is at least the timeout divided by this value. For example, with a
     * timeout of 7 s, a call with less than 0.7 s left is not sent. Failing as "not applied" is better than timing out
     * with an unknown outcome.
     */
    private static final int MIN_TIME_LEFT_DIVISOR = 10;

    private final Duration timeout;
    private final boolean writes;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private int inFlight;
    private boolean draining;

    public CallQueue(Duration timeout, boolean writes) {
        this.timeout = timeout;
        this.writes = writes;
    }

    /** @param call starts the call; must honor the deadline */
    public <A> CompletableFuture<A> submit(Function<Deadline, CompletableFuture<A>> call) {
        return submit(Deadline.after(timeout), call);
    }

    /** Submits a call whose timeout has already started to run. */
    public <A> CompletableFuture<A> submit(Deadline deadline, Function<Deadline, CompletableFuture<A>> call) {
        PendingCall<A> result = new PendingCall<>(writes);
        // The call may be started by another call's completion, and must not inherit that call's deadline or
        // cancellation.
        Runnable start = Context.current().wrap(() -> start(call, deadline, result));
        if (tryEnter()) {
            start.run();
        } else if (enqueue(start)) {
            drain();
        } else {
            result.completeExceptionally(overloaded());
        }
        return result;
    }

    private synchronized boolean tryEnter() {
        boolean admitted = inFlight < IN_FLIGHT_MAX && waiting.isEmpty();
        if (admitted) {
            inFlight++;
        }
        return admitted;
    }

    private synchronized boolean enqueue(Runnable start) {
        return waiting.size() < WAITING_MAX && waiting.add(start);
    }

    private <A> void start(Function<Deadline, CompletableFuture<A>> call, Deadline deadline, PendingCall<A> result) {
        boolean late = isLate(deadline, timeout);
        CompletableFuture<A> started =
                late || result.isDone() ? CompletableFuture.failedFuture(overloaded()) : send(call, deadline);
        result.after(started, (response, failure) -> {
            leave();
            result.finish(response, failure);
        });
    }

    /** Returns whether too little of the timeout is left to send a call. */
    static boolean isLate(Deadline deadline, Duration timeout) {
        return deadline.left().toNanos() < timeout.toNanos() / MIN_TIME_LEFT_DIVISOR;
    }

    /** Starts the call. Converts an exception to a failed future, so that the call still releases its slot. */
    private static <A> CompletableFuture<A> send(Function<Deadline, CompletableFuture<A>> call, Deadline deadline) {
        try {
            return call.apply(deadline);
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private void leave() {
        synchronized (this) {
            inFlight--;
        }
        drain();
    }

    /**
     * Starts waiting calls while slots are free. A single thread does this in a loop, because calls that fail
     * immediately would otherwise recurse and overflow the stack.
     */
    private void drain() {
        synchronized (this) {
            if (draining) {
                return;
            }
            draining = true;
        }
        for (Runnable next = next(); next != null; next = next()) {
            next.run();
        }
    }

    private synchronized @Nullable Runnable next() {
        Runnable next = inFlight < IN_FLIGHT_MAX ? waiting.poll() : null;
        if (next == null) {
            draining = false;
        } else {
            inFlight++;
        }
        return next;
    }

    static CairnException overloaded() {
        return new CairnException(
                Kind.OVERLOADED, Applied.NO, "too many pending calls in this client; wait for some to complete", null);
    }
}
