package io.cairn.server.logs;

import io.cairn.common.concurrent.Clock;
import io.cairn.store.model.CursorId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Decides which of this peer's waiting workers takes a job, because each take is a write. Nothing here is replicated or
 * needed for correctness: a wrong decision causes an empty take or a short delay. Thread-safe.
 */
final class JobDispatch {
    /** How long a job is left to the worker that was told of it. That worker may have died. */
    private static final long PROMISE_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /**
     * The jobs of which workers have been told.
     *
     * @param through the sequence number of the last new one
     * @param returned the number of those that have returned to the queue
     */
    private record Promised(long through, long returned, long sinceNanos) {}

    private final Clock clock;
    private final Map<CursorId, Promised> promises = new HashMap<>();
    private final Map<CursorId, Deque<CompletableFuture<Void>>> delayedTakes = new HashMap<>();

    JobDispatch(Clock clock) {
        this.clock = clock;
    }

    private Promised promised(CursorId queue) {
        long now = clock.nanoTime();
        Promised known = promises.get(queue);
        if (known != null && now - known.sinceNanos() < PROMISE_NANOS) {
            return known;
        }
        promises.values().removeIf(other -> now - other.sinceNanos() >= PROMISE_NANOS);
        return new Promised(0, 0, now);
    }

    /** Returns the sequence number up to which new records are left to other workers. */
    synchronized long promisedThrough(CursorId queue) {
        return promised(queue).through();
    }

    /** Reserves a new record for the caller's worker, unless another one has it. */
    synchronized boolean promiseNew(CursorId queue, long sequence) {
        Promised before = promised(queue);
        if (sequence > before.through()) {
            promises.put(queue, new Promised(sequence, before.returned(), before.sinceNanos()));
        }
        return sequence > before.through();
    }

    /** Reserves one of at most this many jobs that have returned to the queue. */
    synchronized boolean promiseReturned(CursorId queue, long jobsMax) {
        Promised before = promised(queue);
        if (before.returned() < jobsMax) {
            promises.put(queue, new Promised(before.through(), before.returned() + 1, before.sinceNanos()));
        }
        return before.returned() < jobsMax;
    }

    /** Completes the turn of a take when an append to its queue is proposed, unless something else has completed it. */
    void delay(CursorId queue, CompletableFuture<Void> turn) {
        synchronized (this) {
            delayedTakes.computeIfAbsent(queue, _ -> new ArrayDeque<>()).add(turn);
        }
        turn.thenRun(() -> forget(queue, turn));
    }

    @SuppressWarnings("UndefinedEquals") // A turn is found by its identity.
    private synchronized void forget(CursorId queue, CompletableFuture<Void> turn) {
        delayedTakes.computeIfPresent(queue, (_, turns) -> turns.remove(turn) && turns.isEmpty() ? null : turns);
    }

    /** Call right after an append was proposed. The longest waiting take of each queue follows it, usually in the same entry. */
    void proposed(String log) {
        List<CompletableFuture<Void>> next = new ArrayList<>(0);
        synchronized (this) {
            delayedTakes.forEach((queue, turns) -> {
                if (queue.logs().matches(log)) {
                    next.add(turns.element());
                }
            });
        }
        next.forEach(turn -> turn.complete(null));
    }
}
