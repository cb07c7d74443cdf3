package io.cairn.common.concurrent;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Makes periodic tasks run less often while their owner is idle. For example, a task that polls every 100 ms then polls
 * about once per second, and returns to 100 ms as soon as the owner is active again. Tasks that run only once are not
 * affected. Thread-safe.
 */
public final class IdleBackoff {
    /** The period of a task is at most this many times as long while the owner is idle. */
    public static final int FACTOR = 10;

    /**
     * Periods are shortened at random by up to this fraction, so that the tasks do not all need a thread at the same
     * time.
     */
    private static final double JITTER = 0.2;

    private final Set<Poll> polls = ConcurrentHashMap.newKeySet();
    private volatile boolean idle;

    /** Creates a backoff whose owner is active. */
    public IdleBackoff() {}

    /** Sets whether the owner is idle. Never blocks. */
    public void setIdle(boolean now) {
        boolean before = idle;
        idle = now;
        if (before && !now) {
            polls.forEach(Poll::scheduleNext);
        }
    }

    /** Wraps a scheduler so that its periodic tasks back off. Closing the wrapper also closes the given scheduler. */
    public Scheduler applyTo(Scheduler scheduler) {
        return new Decorator(scheduler);
    }

    private Duration delay(Duration period) {
        double factor = FACTOR * (1 - ThreadLocalRandom.current().nextDouble(JITTER));
        return idle ? Duration.ofNanos((long) (period.toNanos() * factor)) : period;
    }

    private final class Poll {
        private final Scheduler scheduler;
        private final Duration period;
        private final Runnable task;
        private final CompletableFuture<Void> cancelled = new CompletableFuture<>();
        private Future<?> next = CompletableFuture.completedFuture(null);

        Poll(Scheduler scheduler, Duration period, Runnable task) {
            this.scheduler = scheduler;
            this.period = period;
            this.task = task;
        }

        synchronized void scheduleNext() {
            next.cancel(false);
            next = scheduler.schedule(delay(period), this::run);
        }

        private void run() {
            if (cancelled.isDone()) {
                polls.remove(this);
                return;
            }
            try {
                task.run();
            } finally {
                scheduleNext();
            }
        }
    }

    private final class Decorator implements Scheduler {
        private final Scheduler scheduler;

        Decorator(Scheduler scheduler) {
            this.scheduler = scheduler;
        }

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
            Poll poll = new Poll(scheduler, period, task);
            polls.add(poll);
            poll.scheduleNext();
            return poll.cancelled;
        }

        @Override
        public void close() {
            scheduler.close();
        }

        @Override
        public void closeAndAwait(Duration timeout) {
            scheduler.closeAndAwait(timeout);
        }
    }
}
