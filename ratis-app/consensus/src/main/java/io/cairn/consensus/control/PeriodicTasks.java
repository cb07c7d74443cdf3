package io.cairn.consensus.control;

import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.Consensus;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;

/**
 * The periodic background tasks of a peer, which the {@link ControlLoop} starts when they are due. They have no timers
 * of their own, so an idle peer wakes up only for the ticks of the loop. Thread-safe; never blocks.
 */
public final class PeriodicTasks {

    /** Idle periods are shortened by different fractions up to this one, so that few tasks need a thread at the same time. */
    private static final double JITTER = 0.2;

    private final List<Task> tasks = new CopyOnWriteArrayList<>();

    /**
     * Returns a scheduler whose periodic tasks are started by the loop, and run on the given scheduler. Their periods
     * are rounded to ticks. Closing the result also closes the given scheduler.
     */
    public Scheduler on(Scheduler scheduler) {
        return new Scheduler() {
            @Override
            public void execute(Runnable task) {
                scheduler.execute(task);
            }

            @Override
            public Future<?> schedule(Duration delay, Runnable task) {
                return scheduler.schedule(delay, task);
            }

            @Override
            public Future<?> every(Duration period, Runnable task) {
                return add(period, scheduler, task);
            }

            @Override
            public void close() {
                scheduler.close();
            }

            @Override
            public void closeAndAwait(Duration timeout) {
                scheduler.closeAndAwait(timeout);
            }
        };
    }

    Future<?> add(Duration period, Executor executor, Runnable action) {
        Task task = new Task(
                period.toNanos(),
                Consensus.IDLE_FACTOR * (1 - JITTER * Math.abs(Math.sin(tasks.size()))),
                executor,
                action);
        tasks.add(task);
        return task.handle;
    }

    /** Starts the tasks that are due. Call from one thread, with the time since the previous call. */
    void advance(long elapsedNanos, boolean idle) {
        tasks.removeIf(task -> task.handle.isDone());
        tasks.forEach(task -> task.advance(elapsedNanos, idle));
    }

    private static final class Task {
        private final long periodNanos;
        private final Executor executor;
        private final Runnable action;
        private final CompletableFuture<Void> handle = new CompletableFuture<>();
        private final double idleFactor;
        private volatile boolean running;
        private long waitedNanos;

        Task(long periodNanos, double idleFactor, Executor executor, Runnable action) {
            this.periodNanos = periodNanos;
            this.idleFactor = idleFactor;
            this.executor = executor;
            this.action = action;
        }

        void advance(long elapsedNanos, boolean idle) {
            waitedNanos = running ? 0 : waitedNanos + elapsedNanos;
            if (waitedNanos >= periodNanos * (idle ? idleFactor : 1)) {
                waitedNanos = 0;
                running = true;
                executor.execute(this::run);
            }
        }

        private void run() {
            try {
                action.run();
            } finally {
                running = false;
            }
        }
    }
}
