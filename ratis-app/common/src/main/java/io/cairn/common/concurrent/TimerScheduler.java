package io.cairn.common.concurrent;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A {@link Scheduler} whose tasks run directly on the timer thread, which all schedulers of this JVM share. Its tasks
 * must never block, and must not log, because the log file may be on a disk that hangs. Use a {@link PooledScheduler}
 * for all other tasks. An exception from a task is logged, and does not end a schedule.
 */
public sealed class TimerScheduler implements Scheduler permits PooledScheduler {
    private static final Logger LOG = LoggerFactory.getLogger(TimerScheduler.class);

    /**
     * The timer thread terminates after this long without tasks, so that closed peers leave no thread in the embedding
     * application.
     */
    private static final Duration KEEP_ALIVE = Duration.ofSeconds(1);

    private static final ScheduledThreadPoolExecutor TIMER = newTimer();

    private final Set<Task> pending = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    /** Creates a scheduler, which starts no thread. */
    public TimerScheduler() {}

    private static ScheduledThreadPoolExecutor newTimer() {
        var timer = new ScheduledThreadPoolExecutor(1, DaemonThreads.named("cairn-timer"));
        timer.setRemoveOnCancelPolicy(true);
        timer.setKeepAliveTime(KEEP_ALIVE.toNanos(), TimeUnit.NANOSECONDS);
        timer.allowCoreThreadTimeOut(true);
        return timer;
    }

    @Override
    public void execute(Runnable task) {
        schedule(Duration.ZERO, task);
    }

    @Override
    public final Future<?> schedule(Duration delay, Runnable task) {
        return start(new Task(task, null), delay);
    }

    @Override
    public final Future<?> every(Duration period, Runnable task) {
        return start(new Task(task, period), period);
    }

    private Task start(Task task, Duration delay) {
        pending.add(task);
        task.runAfter(delay);
        if (closed) {
            task.cancel(false);
        }
        return task;
    }

    /** Called on the timer thread when a task is due. */
    void dispatch(Runnable task) {
        if (!closed) {
            task.run();
        }
    }

    final boolean isClosed() {
        return closed;
    }

    /** Runs the task and logs any exception. An uncaught exception would silently stop a periodic task. */
    static void runLogging(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            LOG.warn("a scheduled task failed", e);
        }
    }

    @Override
    public void close() {
        closed = true;
        pending.forEach(task -> task.cancel(false));
    }

    private final class Task extends FutureTask<Void> {
        /** The period of the task, or null if the task runs only once. */
        private final @Nullable Duration period;

        private volatile Future<?> timeout = CompletableFuture.completedFuture(null);

        Task(Runnable action, @Nullable Duration period) {
            super(() -> runLogging(action), null);
            this.period = period;
        }

        void runAfter(Duration delay) {
            timeout = TIMER.schedule(() -> dispatch(this), delay.toNanos(), TimeUnit.NANOSECONDS);
            if (isDone()) {
                timeout.cancel(false);
            }
        }

        @Override
        public void run() {
            if (period == null) {
                super.run();
            } else if (runAndReset()) {
                runAfter(period);
            }
        }

        @Override
        protected void done() {
            pending.remove(this);
            timeout.cancel(false);
        }
    }
}
