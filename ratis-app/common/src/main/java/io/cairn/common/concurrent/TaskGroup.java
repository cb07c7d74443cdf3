package io.cairn.common.concurrent;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs tasks on an executor for one caller, and reports the first failure to that caller. After a failure, no further
 * task begins.
 */
public final class TaskGroup implements AutoCloseable {
    /** If no task finishes for this long, the disk is assumed to hang. */
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(10);

    /** Work that may block on a disk. */
    @FunctionalInterface
    public interface Task {
        void run() throws IOException;
    }

    private final Executor executor;
    private final AtomicLong finished = new AtomicLong();
    private final CompletableFuture<Void> failure = new CompletableFuture<>();
    private CompletableFuture<Void> all = CompletableFuture.completedFuture(null);

    /** Returns a group that runs its tasks in order, on a thread that terminates when it is idle. */
    public static TaskGroup onOwnThread(String name) {
        return new TaskGroup(new ThreadPoolExecutor(
                0, 1, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), DaemonThreads.named(name)));
    }

    public TaskGroup(Executor executor) {
        this.executor = executor;
    }

    public void submit(Task task) {
        all = CompletableFuture.allOf(all, CompletableFuture.runAsync(() -> run(task), executor));
    }

    private void run(Task task) {
        try {
            if (!failure.isDone()) {
                task.run();
                finished.incrementAndGet();
            }
        } catch (IOException | RuntimeException | Error e) {
            failure.completeExceptionally(e);
        }
    }

    /** Rethrows the first failure of a task, if there is one. Never blocks. */
    public void requireNoFailure() throws IOException {
        if (failure.isDone()) {
            await(Duration.ZERO);
        }
    }

    /** Returns whether all submitted tasks have finished within the timeout. Throws as soon as one of them fails. */
    public boolean await(Duration timeout) throws IOException {
        try {
            CompletableFuture.anyOf(failure, all).get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            failure.getNow(null);
            return true;
        } catch (TimeoutException e) {
            return false;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for background tasks");
        } catch (ExecutionException | CompletionException e) {
            if (e.getCause() instanceof RuntimeException unchecked) {
                throw unchecked;
            }
            throw e.getCause() instanceof IOException io ? io : new IOException(e.getCause());
        }
    }

    /** Blocks until all submitted tasks have finished, and throws if one of them fails or the disk hangs. */
    public void finish() throws IOException {
        for (long before = finished.get(); !await(STALL_TIMEOUT); before = finished.get()) {
            if (finished.get() == before) {
                throw new IOException("the disk has made no progress for " + STALL_TIMEOUT.toMinutes() + " minutes");
            }
        }
    }

    /** Skips the tasks that have not begun. */
    @Override
    public void close() {
        failure.completeExceptionally(new IOException("the tasks were cancelled"));
    }
}
