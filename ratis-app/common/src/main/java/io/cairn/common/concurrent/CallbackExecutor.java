package io.cairn.common.concurrent;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs an application's callbacks, so that they cannot block a network thread or the apply thread. Short callbacks run
 * one at a time and in order. If a callback blocks, a new thread continues with the next one. Limiting the number of
 * threads could cause a deadlock, so the executor limits only how fast it creates them (ten per second). The executor
 * does not need to be closed, because idle threads terminate. Thread-safe.
 */
public final class CallbackExecutor implements Executor {
    private static final Logger LOG = LoggerFactory.getLogger(CallbackExecutor.class);

    /**
     * The time after which a callback that has started is considered blocked, if its thread is in a waiting state. A
     * short call to the cluster takes much less.
     */
    private static final Duration BLOCKED_AFTER = Duration.ofMillis(50);

    /**
     * The factor by which {@link #BLOCKED_AFTER} is extended for a runnable thread. Such a thread may only be waiting
     * for a CPU, but it may also be blocked in I/O.
     */
    private static final int RUNNABLE_FACTOR = 20;

    /** The backlog at which backpressure begins. It equals the number of calls that a client can queue. */
    static final int BACKLOG_MAX = 65_536;

    private static final Duration KEEP_ALIVE = Duration.ofSeconds(5);
    private static final Executor AFTER_INTERVAL = Delays.after(BLOCKED_AFTER.toNanos(), TimeUnit.NANOSECONDS);

    private final String name;
    private final Lock lock = new ReentrantLock();
    private final Condition added = lock.newCondition();
    private final Condition progressed = lock.newCondition();
    private final Queue<Runnable> queue = new ArrayDeque<>();

    /** The threads that are running a callback. */
    private final Set<Thread> busy = new HashSet<>();

    /** The thread that takes the next callback; null if there is none. */
    private @Nullable Thread owner;

    /** How many checks in a row have found the {@link #owner} thread in the same callback. */
    private int checks;

    private boolean checkScheduled;
    private volatile boolean full;

    /** @param name the name of the threads */
    public CallbackExecutor(String name) {
        this.name = name;
    }

    /** Queues the callback. Never blocks. */
    @Override
    public void execute(Runnable callback) {
        lock.lock();
        try {
            queue.add(callback);
            full = queue.size() >= BACKLOG_MAX;
            if (owner == null) {
                startOwner();
            } else {
                added.signal();
            }
            scheduleCheck();
        } finally {
            lock.unlock();
        }
    }

    private void startOwner() {
        Thread thread = DaemonThreads.of(name, this::run);
        thread.start();
        owner = thread;
    }

    private void scheduleCheck() {
        if (!checkScheduled) {
            checkScheduled = true;
            AFTER_INTERVAL.execute(this::check);
        }
    }

    private void check() {
        lock.lock();
        try {
            checkScheduled = false;
            if (queue.isEmpty()) {
                return;
            }
            scheduleCheck();
            if (owner != null
                    && busy.contains(owner)
                    && ++checks > (owner.getState() == Thread.State.RUNNABLE ? RUNNABLE_FACTOR : 1)) {
                startOwner();
            }
        } finally {
            lock.unlock();
        }
    }

    private void run() {
        for (Runnable callback = next(); callback != null; callback = next()) {
            try {
                callback.run();
            } catch (RuntimeException | Error e) {
                LOG.error("a callback failed", e);
            }
        }
    }

    /** Returns null if another thread has taken over, or if there was no callback for a while. */
    private @Nullable Runnable next() {
        Thread self = Thread.currentThread();
        lock.lock();
        try {
            busy.remove(self);
            progressed.signalAll();
            if (!self.equals(owner)) {
                return null;
            }
            // A callback may have left its thread interrupted.
            Thread.interrupted();
            if (!await(added, () -> !queue.isEmpty(), KEEP_ALIVE) && queue.isEmpty()) {
                owner = null;
                return null;
            }
            busy.add(self);
            checks = 0;
            full = queue.size() > BACKLOG_MAX;
            return queue.remove();
        } finally {
            lock.unlock();
        }
    }

    /** Applies backpressure. Waits while too many callbacks are queued, unless the caller is itself a callback. */
    public void awaitCapacity(Duration timeout) {
        if (full) {
            awaitProgress(() -> !full || busy.contains(Thread.currentThread()), timeout);
        }
    }

    /** Waits until all callbacks have returned, except the one that calls this. */
    public void awaitIdle(Duration timeout) {
        awaitProgress(() -> queue.isEmpty() && busy.stream().allMatch(Thread.currentThread()::equals), timeout);
    }

    private void awaitProgress(BooleanSupplier reached, Duration timeout) {
        lock.lock();
        try {
            await(progressed, reached, timeout);
        } finally {
            lock.unlock();
        }
    }

    /** Returns false after the timeout, or if the thread is interrupted. */
    private static boolean await(Condition condition, BooleanSupplier reached, Duration timeout) {
        try {
            for (long left = timeout.toNanos(); !reached.getAsBoolean(); left = condition.awaitNanos(left)) {
                if (left <= 0) {
                    return false;
                }
            }
            return true;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }
}
