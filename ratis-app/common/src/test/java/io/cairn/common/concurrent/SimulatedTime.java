package io.cairn.common.concurrent;

import java.time.Duration;
import java.util.PriorityQueue;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/** A manually advanced clock, with schedulers whose tasks run on the thread that advances it. Not thread-safe. */
public final class SimulatedTime implements Clock {
    /**
     * The clock starts just before it overflows, which exposes code that compares times instead of subtracting them.
     */
    private static final long ORIGIN_NANOS = Long.MAX_VALUE - TimeUnit.SECONDS.toNanos(1);

    private static final long ORIGIN_MILLIS = 1_800_000_000_000L;

    private record Task(long atNanos, long order, Runnable action) implements Comparable<Task> {
        @Override
        public int compareTo(Task other) {
            return atNanos != other.atNanos ? Long.compare(atNanos, other.atNanos) : Long.compare(order, other.order);
        }
    }

    private final PriorityQueue<Task> tasks = new PriorityQueue<>();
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
            elapsedNanos = Math.max(elapsedNanos, next.atNanos());
            next.action().run();
        }
        // A task that slept may have moved the time past the end.
        elapsedNanos = Math.max(elapsedNanos, end);
    }

    /** Simulates a suspended process. Tasks that become due during the pause run late, at the next advance. */
    public void pause(Duration time) {
        elapsedNanos += time.toNanos();
    }

    /** Advances the time instead of blocking. */
    @Override
    public void sleep(Duration time) {
        advance(time);
    }

    public Scheduler newScheduler() {
        return new SimulatedScheduler();
    }

    /** Returns a loop that runs its steps on the scheduler until the scheduler is closed. */
    public static StepLoop loopOn(Scheduler scheduler) {
        return new SimulatedLoop(scheduler);
    }

    private static final class SimulatedLoop implements StepLoop {
        private final Scheduler scheduler;
        private LongSupplier step;
        private Future<?> timer = new Handle();

        /**
         * Whether wakeups are ignored. This is true before the loop starts, while a step is due, and after the loop
         * stops.
         */
        private boolean awake = true;

        SimulatedLoop(Scheduler scheduler) {
            this.scheduler = scheduler;
        }

        @Override
        public void start(LongSupplier repeated) {
            step = repeated;
            scheduler.execute(this::run);
        }

        @Override
        public void wake() {
            if (!awake) {
                awake = true;
                scheduler.execute(this::run);
            }
        }

        private void run() {
            timer.cancel(false);
            awake = false;
            long nanos = step.getAsLong();
            if (nanos == DONE) {
                awake = true;
            } else {
                timer = scheduler.schedule(Duration.ofNanos(nanos), this::wake);
            }
        }
    }

    /**
     * A future that is cheap to cancel. Cancelling a CompletableFuture creates an exception, which takes longer than
     * most tasks.
     */
    private static final class Handle extends FutureTask<Void> {
        Handle() {
            super(() -> null);
        }
    }

    private final class SimulatedScheduler implements Scheduler {
        private boolean closed;

        @Override
        public void execute(Runnable task) {
            schedule(Duration.ZERO, task);
        }

        @Override
        public Future<?> schedule(Duration delay, Runnable task) {
            Handle handle = new Handle();
            add(delay, handle, () -> {
                task.run();
                handle.run();
            });
            return handle;
        }

        @Override
        public Future<?> every(Duration period, Runnable task) {
            Future<?> handle = new Handle();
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
