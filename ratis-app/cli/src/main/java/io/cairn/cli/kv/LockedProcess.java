package io.cairn.cli.kv;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A process that may run only while a lock is held. One thread runs it; another may stop it. */
final class LockedProcess {
    /** How long the process may take to clean up after SIGTERM while the lock is still held. */
    private static final Duration GRACE = Duration.ofSeconds(30);

    /** How long it may take once the lock is lost. This is short, because the next holder may already be running. */
    private static final Duration GRACE_AFTER_LOSS = Duration.ofSeconds(2);

    /** How long to wait after SIGKILL. The wait is limited because unreaped orphans never appear to exit. */
    private static final Duration AFTER_KILL = Duration.ofSeconds(5);

    private final CompletableFuture<Boolean> overdue = new CompletableFuture<>();
    private @Nullable Process process;
    private boolean stopped;

    /**
     * Runs the process until it exits, or stops it when the lock is lost.
     *
     * @return the exit code; empty if the process was stopped because the lock was lost
     * @throws InterruptedException if the process was stopped for another reason, perhaps before it started
     */
    OptionalInt run(ProcessBuilder builder, CompletableFuture<?> lost) throws IOException, InterruptedException {
        lost.thenRun(() -> overdue.completeOnTimeout(true, GRACE_AFTER_LOSS.toNanos(), TimeUnit.NANOSECONDS));
        try {
            Process running = start(builder);
            CompletableFuture.anyOf(running.onExit(), lost).get();
            failIfStopped();
            return running.isAlive() ? OptionalInt.empty() : OptionalInt.of(running.exitValue());
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        } finally {
            stop();
        }
    }

    private synchronized Process start(ProcessBuilder builder) throws IOException, InterruptedException {
        failIfStopped();
        Process started = builder.start();
        process = started;
        return started;
    }

    /** Throws if the process was stopped, after waiting for a stop that is in progress. */
    private synchronized void failIfStopped() throws InterruptedException {
        if (stopped) {
            throw new InterruptedException("the command was stopped");
        }
    }

    /**
     * Stops the process and its descendants, and waits for them. The process cannot be started afterwards. If it has
     * already exited, its background processes continue.
     */
    synchronized void stop() {
        stopped = true;
        Process running = process;
        if (running == null || !running.isAlive()) {
            return;
        }
        List<ProcessHandle> all = withDescendants(List.of(running.toHandle()));
        all.forEach(ProcessHandle::destroy);
        await(CompletableFuture.anyOf(exitOf(all), overdue), GRACE);
        // A process may have started others while it cleaned up.
        List<ProcessHandle> left = withDescendants(all);
        left.forEach(ProcessHandle::destroyForcibly);
        await(exitOf(left), AFTER_KILL);
    }

    private static List<ProcessHandle> withDescendants(List<ProcessHandle> processes) {
        return processes.stream()
                .filter(ProcessHandle::isAlive)
                .flatMap(parent -> Stream.concat(Stream.of(parent), parent.descendants()))
                .distinct()
                .toList();
    }

    private static CompletableFuture<?> exitOf(List<ProcessHandle> all) {
        return CompletableFuture.allOf(all.stream().map(ProcessHandle::onExit).toArray(CompletableFuture<?>[]::new));
    }

    private static void await(CompletableFuture<?> event, Duration timeout) {
        try {
            event.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException e) {
            return;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        }
    }
}
