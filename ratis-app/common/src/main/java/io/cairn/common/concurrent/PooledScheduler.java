package io.cairn.common.concurrent;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A {@link Scheduler} whose tasks may block. It borrows a thread from a pool for as long as it has tasks to run, so an
 * idle scheduler needs no thread. The pool grows on demand, so a task that blocks delays only the tasks of its own
 * scheduler. The pool therefore has at most about one thread for each scheduler.
 */
public final class PooledScheduler extends TimerScheduler {
    private static final String IDLE_THREAD_NAME = "cairn-worker";

    /**
     * How long an idle thread of the pool lives. It is longer than the interval of a peer's periodic tasks, so an idle
     * peer keeps reusing one thread.
     */
    private static final Duration KEEP_ALIVE = Duration.ofSeconds(2);

    /** The pause before the next attempt, after the operating system has refused to create a thread. */
    private static final Duration RETRY_BACKOFF = Duration.ofMillis(100);

    private static final Executor POOL = new ThreadPoolExecutor(
            0,
            Integer.MAX_VALUE,
            KEEP_ALIVE.toNanos(),
            TimeUnit.NANOSECONDS,
            new SynchronousQueue<>(),
            DaemonThreads.named(IDLE_THREAD_NAME));

    private final String name;

    // Guarded by this.
    private final Queue<Runnable> ready = new ArrayDeque<>();
    private boolean draining;
    private @Nullable Thread running;

    /** @param name the name that a thread has, in logs and thread dumps, while it runs a task of this scheduler */
    public PooledScheduler(String name) {
        this.name = name;
    }

    @Override
    void dispatch(Runnable task) {
        execute(task);
    }

    @Override
    public void execute(Runnable task) {
        synchronized (this) {
            if (isClosed()) {
                return;
            }
            ready.add(task);
            if (draining) {
                return;
            }
            draining = true;
        }
        borrowThread();
    }

    private void borrowThread() {
        try {
            POOL.execute(this::drain);
        } catch (OutOfMemoryError noThread) {
            new TimerScheduler().schedule(RETRY_BACKOFF, this::borrowThread);
        }
    }

    private void drain() {
        Thread.currentThread().setName(name);
        for (Runnable task = next(); task != null; task = next()) {
            runLogging(task);
        }
        Thread.currentThread().setName(IDLE_THREAD_NAME);
    }

    /**
     * Returns the next task, or null if there is none and the thread must return to the pool. An interrupt that was
     * meant for one task never reaches the next.
     */
    private synchronized @Nullable Runnable next() {
        Thread.interrupted();
        Runnable task = ready.poll();
        draining = task != null;
        running = draining ? Thread.currentThread() : null;
        notifyAll();
        return task;
    }

    @Override
    public synchronized void close() {
        super.close();
        ready.clear();
        if (running != null && running != Thread.currentThread()) {
            running.interrupt();
        }
    }

    @Override
    public synchronized void closeAndAwait(Duration timeout) {
        close();
        long deadline = System.nanoTime() + timeout.toNanos();
        try {
            while (running != null && running != Thread.currentThread() && deadline - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
