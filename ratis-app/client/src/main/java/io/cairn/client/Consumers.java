package io.cairn.client;

import io.cairn.api.etcd.RequestOp;
import io.cairn.client.internal.Deadline;
import io.cairn.client.internal.engine.Cluster;
import io.cairn.client.internal.engine.Engine;
import io.cairn.client.internal.engine.HandlerCalls;
import io.cairn.client.internal.engine.Settings;
import io.cairn.common.concurrent.BeforeCalls;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.common.concurrent.PooledScheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Starts the engines of a client's consumers and workers, and gives them their threads. An engine occupies a thread only
 * while it has work. One further thread keeps the JVM running. Thread-safe.
 */
final class Consumers {
    private static final String THREAD_NAME = "cairn-consumer";

    /** How long closing waits for the threads to terminate. Only a handler that hangs takes longer. */
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(1);

    /** A handler of any kind. */
    interface Handler {
        List<Op> handle(List<LogRecord> records, HandlerCalls.Call call) throws Exception;
    }

    /** Starts an engine of one kind. */
    interface Starter {
        Engine start(Settings settings, Engine.Environment environment, HandlerCalls.Handler handler);
    }

    private final Cluster cluster;
    private final Tracing tracing;
    private final Set<Thread> threads = ConcurrentHashMap.newKeySet();

    /** Has no limit of its own, because handlers block. Each engine needs at most as many threads as its concurrency. */
    private final ThreadPoolExecutor pool = new ThreadPoolExecutor(
            0, Integer.MAX_VALUE, 2, TimeUnit.SECONDS, new SynchronousQueue<>(), task -> newThread(THREAD_NAME, task));

    private final Map<Engine, CursorConsumer> running = new ConcurrentHashMap<>();
    private boolean keepsJvm;

    Consumers(Cluster cluster, Tracing tracing) {
        this.cluster = cluster;
        this.tracing = tracing;
    }

    /** Starts a consumer, which {@link #close} also closes. Its handler gets the context class loader of this thread. */
    synchronized CursorConsumer start(Starter starter, Settings settings, Handler handler) {
        String name = THREAD_NAME + "-" + settings.cursor().getName();
        ClassLoader loader = Thread.currentThread().getContextClassLoader();
        Engine engine = starter.start(
                settings,
                new Engine.Environment(
                        cluster,
                        Clock.SYSTEM,
                        new PooledScheduler(name + "-events"),
                        slot -> pool.execute(() -> run(slot, name, loader)),
                        tracing),
                (records, call) -> wire(handler.handle(records, call)));
        CursorConsumer consumer =
                new CursorConsumer(engine, engine.stopped().whenCompleteAsync((_, _) -> ended(engine), pool));
        running.put(engine, consumer);
        if (!keepsJvm) {
            keepsJvm = true;
            Thread keeper = newThread(THREAD_NAME + "s", this::awaitEnd);
            keeper.setDaemon(false);
            keeper.start();
        }
        return consumer;
    }

    private static void run(HandlerCalls.Slot slot, String name, @Nullable ClassLoader loader) {
        Thread thread = Thread.currentThread();
        thread.setName(name);
        thread.setContextClassLoader(loader);
        BeforeCalls.set(slot::beforeCall);
        try {
            while (slot.step()) {
                // Each step calls the handler once.
            }
        } finally {
            BeforeCalls.clear();
            thread.setName(THREAD_NAME);
        }
    }

    /** Runs in the handler's span, whose context the appended records get. */
    private List<RequestOp> wire(List<Op> operations) {
        if (Objects.requireNonNull(operations, "the handler returned null instead of List.of()")
                .isEmpty()) {
            return List.of();
        }
        Map<String, String> context = tracing.current();
        List<RequestOp> wire = new ArrayList<>(operations.size());
        operations.forEach(operation -> wire.add((context.isEmpty() ? operation : operation.traced(context)).wire()));
        return Collections.unmodifiableList(wire);
    }

    private Thread newThread(String name, Runnable task) {
        threads.removeIf(thread -> thread.getState() == Thread.State.TERMINATED);
        Thread thread = DaemonThreads.of(name, task);
        threads.add(thread);
        return thread;
    }

    private synchronized void ended(Engine engine) {
        running.remove(engine);
        notifyAll();
    }

    private synchronized void awaitEnd() {
        while (!running.isEmpty()) {
            try {
                wait();
            } catch (InterruptedException e) {
                running.keySet().forEach(Engine::stop);
            }
        }
        keepsJvm = false;
    }

    /** Lets a handler read what it has appended to these logs, even if it leaves the read to another thread. */
    void beforeRead(Predicate<String> logs) {
        BeforeCalls.run();
        for (Engine engine : running.keySet()) {
            for (CompletableFuture<Void> stored : engine.beforeRead(logs)) {
                try {
                    stored.get();
                } catch (ExecutionException notStored) {
                    // The read may have nothing to do with the handler, whose record is delivered again.
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
        }
    }

    /** Stops all consumers, and lets them finish their current records concurrently. */
    void close() {
        running.keySet().forEach(Engine::stop);
        running.values().forEach(CursorConsumer::close);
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
