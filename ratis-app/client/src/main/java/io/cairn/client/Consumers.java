package io.cairn.client;

import io.cairn.client.internal.Deadline;
import io.cairn.common.concurrent.BeforeCalls;
import io.cairn.common.concurrent.DaemonThreads;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The running consumers of a client, and the threads that they share. A consumer occupies a thread only while it has
 * work. One further thread checks the idle consumers, and keeps the JVM running. Thread-safe.
 */
final class Consumers {
    private static final String THREAD_NAME = "cairn-consumer";

    /** How soon a consumer notices a hung handler, an expired lease or a lost connection. A check makes no call. */
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(500);

    /** How long closing waits for the threads to terminate. Only a handler that hangs takes longer. */
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(1);

    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();

    /** Has no limit of its own, because handlers block. Each consumer needs at most one thread, and two for each shard. */
    private final ThreadPoolExecutor pool = new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, 2, TimeUnit.SECONDS, new SynchronousQueue<>(), task -> newThread(THREAD_NAME, task));

    private final Set<CursorConsumer> running = ConcurrentHashMap.newKeySet();
    private final Set<CommitQueue> queues = ConcurrentHashMap.newKeySet();
    private boolean checking;

    /** Starts a consumer, which {@link #close} also closes. */
    synchronized CursorConsumer start(CursorConsumer consumer) {
        running.add(consumer);
        if (!checking) {
            checking = true;
            Thread checker = newThread(THREAD_NAME + "s", this::check);
            checker.setDaemon(false);
            checker.start();
        }
        consumer.start();
        return consumer;
    }

    private Thread newThread(String name, Runnable task) {
        threads.removeIf(thread -> thread.getState() == Thread.State.TERMINATED);
        Thread thread = DaemonThreads.of(name, task);
        threads.add(thread);
        return thread;
    }

    synchronized void ended(CursorConsumer consumer) {
        running.remove(consumer);
        if (running.isEmpty()) {
            notifyAll();
        }
    }

    private void check() {
        while (awaitCheck()) {
            running.forEach(CursorConsumer::check);
        }
    }

    private synchronized boolean awaitCheck() {
        Deadline next = Deadline.after(CHECK_INTERVAL);
        while (!running.isEmpty() && !next.left().isZero()) {
            try {
                TimeUnit.NANOSECONDS.timedWait(this, next.left().toNanos());
            } catch (InterruptedException e) {
                running.forEach(CursorConsumer::stop);
            }
        }
        checking = !running.isEmpty();
        return checking;
    }

    /** Returns an executor whose threads have a name for thread dumps, and the context class loader for handlers. */
    Executor threads(String name, @Nullable ClassLoader loader) {
        String fullName = THREAD_NAME + "-" + name;
        return task -> pool.execute(() -> {
            Thread thread = Thread.currentThread();
            thread.setName(fullName);
            thread.setContextClassLoader(loader);
            try {
                task.run();
            } finally {
                thread.setName(THREAD_NAME);
            }
        });
    }

    void add(CommitQueue queue) {
        queues.add(queue);
    }

    void remove(CommitQueue queue) {
        queues.remove(queue);
    }

    /** Lets a handler read what it has appended to these logs, even if it leaves the read to another thread. */
    void beforeRead(Predicate<String> logs) {
        BeforeCalls.run();
        queues.forEach(queue -> queue.beforeRead(logs));
    }

    /** Stops all consumers, and lets them finish their current records concurrently. */
    void close() {
        running.forEach(CursorConsumer::stop);
        running.forEach(CursorConsumer::close);
        // Idle threads now terminate, but a handler that is still running can still commit.
        pool.setKeepAliveTime(1, TimeUnit.NANOSECONDS);
        if (!threads.contains(Thread.currentThread())) {
            awaitThreads();
        }
    }

    /** Leaves no thread behind, so that the application can be unloaded. */
    private void awaitThreads() {
        Deadline deadline = Deadline.after(EXIT_TIMEOUT);
        try {
            for (Thread thread : threads) {
                TimeUnit.NANOSECONDS.timedJoin(thread, deadline.left().toNanos());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
