package io.cairn.common.concurrent;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * One thread for the periodic checks of all peers in this JVM. Tasks run one at a time and must not block. Work that can wait for
 * a disk, a peer or a lock of Ratis needs a thread of its own. Thread-safe.
 */
public final class SharedScheduler {

    /**
     * The thread ends when it has had no tasks for this long, so that closed peers leave no thread behind in the
     * embedding program.
     */
    private static final Duration KEEP_ALIVE = Duration.ofSeconds(1);

    private static final ScheduledThreadPoolExecutor THREAD = thread();

    private SharedScheduler() {}

    private static ScheduledThreadPoolExecutor thread() {
        var thread = new ScheduledThreadPoolExecutor(1, DaemonThreads.named("cairn-scheduler"));
        thread.setRemoveOnCancelPolicy(true);
        thread.setKeepAliveTime(KEEP_ALIVE.toNanos(), TimeUnit.NANOSECONDS);
        thread.allowCoreThreadTimeOut(true);
        return thread;
    }

    /**
     * Runs a task after each period until the returned future is cancelled. An exception is logged and does not end the
     * schedule.
     */
    public static Future<?> every(Duration period, Runnable task) {
        return THREAD.scheduleWithFixedDelay(
                () -> ThreadScheduler.run(task), period.toMillis(), period.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Runs a task once, for example to hand a result to a periodic task without a lock. */
    public static void execute(Runnable task) {
        THREAD.execute(() -> ThreadScheduler.run(task));
    }

    /** A scheduler whose tasks run on the shared thread. Closing it drops only its own tasks, and interrupts none. */
    public static Scheduler newScheduler() {
        return new Tasks();
    }

    private static final class Tasks implements Scheduler {
        private final Queue<Future<?>> periodic = new ConcurrentLinkedQueue<>();
        private volatile boolean closed;

        @Override
        public void execute(Runnable task) {
            schedule(Duration.ZERO, task);
        }

        @Override
        public Future<?> schedule(Duration delay, Runnable task) {
            return THREAD.schedule(() -> runUnlessClosed(task), delay.toNanos(), TimeUnit.NANOSECONDS);
        }

        @Override
        public Future<?> every(Duration period, Runnable task) {
            Future<?> handle = SharedScheduler.every(period, () -> runUnlessClosed(task));
            periodic.add(handle);
            if (closed) {
                handle.cancel(false);
            }
            return handle;
        }

        private void runUnlessClosed(Runnable task) {
            if (!closed) {
                ThreadScheduler.run(task);
            }
        }

        @Override
        public void close() {
            closed = true;
            periodic.forEach(handle -> handle.cancel(false));
        }
    }
}
