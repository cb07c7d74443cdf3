package io.cairn.consensus.read;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Batches waiting reads into rounds, each of which obtains one read index. Only one round runs at a time. A read that
 * arrives during a round waits for the next one, because the current round's index may miss a write that preceded the
 * read. Thread-safe.
 */
final class RoundBatcher<T> {
    private final Queue<T> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean running = new AtomicBoolean();
    private final Consumer<List<T>> round;

    private final Executor starter;

    /**
     * @param round starts a round, which ends by calling {@link #finished} and then {@link #startNext}
     * @param starter runs {@code round}. Requests that arrive before the round runs join that round.
     */
    RoundBatcher(Consumer<List<T>> round, Executor starter) {
        this.round = round;
        this.starter = starter;
    }

    /** Returns the requests for the next round. Call {@link #startNext} after adding to them. */
    Queue<T> waiting() {
        return waiting;
    }

    void finished() {
        running.set(false);
    }

    /** Starts a round, unless one is running or no request waits. */
    void startNext() {
        if (!waiting.isEmpty() && running.compareAndSet(false, true)) {
            starter.execute(this::start);
        }
    }

    private void start() {
        List<T> joined = new ArrayList<>();
        for (T next = waiting.poll(); next != null; next = waiting.poll()) {
            joined.add(next);
        }
        if (joined.isEmpty()) {
            finished();
            startNext();
        } else {
            round.accept(joined);
        }
    }
}
