package io.cairn.common.concurrent;

import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** A clock that moves only when told to, and schedulers whose tasks run on the thread that moves it. Not thread-safe. */
public final class SimulatedTime implements Clock {
    /** Close to the overflow, so that code which compares times instead of subtracting them fails. */
    private static final long ORIGIN_NANOS = Long.MAX_VALUE - TimeUnit.SECONDS.toNanos(1);

    private static final long ORIGIN_MILLIS = 1_800_000_000_000L;

    private record Task(long atNanos, long order, Runnable action) {}

    private final PriorityQueue<Task> tasks =
            new PriorityQueue<>(Comparator.comparingLong(Task::atNanos).thenComparingLong(Task::order));
    private long elapsedNanos;
    private long scheduled;

    @Override
    public long nanoTime() {
        return ORIGIN_NANOS + elapsedNanos;
    }

    @Override
    public long currentTimeMillis() {
        return ORIGIN_MILLIS + TimeUnit.NANOSECONDS.toMillis(elapsedNanos);
    }

    /** Runs the tasks that are due within this time, in order. Their exceptions reach the caller. */
    public void advance(Duration time) {
        long end = elapsedNanos + time.toNanos();
        while (!tasks.isEmpty() && tasks.peek().atNanos() <= end) {
            Task next = tasks.remove();
            elapsedNanos = next.atNanos();
            next.action().run();
        }
        // A task that slept may have moved the time past the end.
        elapsedNanos = Math.max(elapsedNanos, end);
    }

    /** Advances the time instead of blocking. */
    @Override
    public void sleep(Duration time) {
        advance(time);
    }

    public Scheduler newScheduler() {
        return new SimulatedScheduler();
    }

    private final class SimulatedScheduler implements Scheduler {
        private boolean closed;

        @Override
        public void execute(Runnable task) {
            schedule(Duration.ZERO, task);
        }

        @Override
        public Future<?> schedule(Duration delay, Runnable task) {
            Future<?> handle = new CompletableFuture<>();
            add(delay, handle, task);
            return handle;
        }

        @Override
        public Future<?> every(Duration period, Runnable task) {
            Future<?> handle = new CompletableFuture<>();
            repeat(period, handle, task);
            return handle;
        }

        private void repeat(Duration period, Future<?> handle, Runnable task) {
            add(period, handle, () -> {
                task.run();
                repeat(period, handle, task);
            });
        }

        private void add(Duration delay, Future<?> handle, Runnable task) {
            tasks.add(new Task(elapsedNanos + Math.max(0, delay.toNanos()), scheduled++, () -> {
                if (!closed && !handle.isCancelled()) {
                    task.run();
                }
            }));
        }

        @Override
        public void close() {
            closed = true;
        }
    }
}
