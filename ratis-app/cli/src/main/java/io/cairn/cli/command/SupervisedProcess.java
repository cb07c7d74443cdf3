package io.cairn.cli.command;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A command of the user's, which ends with its descendants when this process does, and has the user's environment. One thread
 * runs it; another may stop it.
 */
public final class SupervisedProcess {
    /** The locale variables that the launcher has replaced for the JVM, one assignment per line. */
    private static final String USER_LOCALE = "_CAIRN_USER_LOCALE";

    /** The grace period once its right to run is lost. This is short, because the next holder may already be running. */
    private static final Duration GRACE_AFTER_LOSS = Duration.ofSeconds(2);

    /** How long to wait after SIGKILL. The wait is limited because unreaped orphans never appear to exit. */
    private static final Duration AFTER_KILL = Duration.ofSeconds(5);

    private final Duration grace;
    private final CompletableFuture<Boolean> overdue = new CompletableFuture<>();
    private @Nullable Process process;
    private boolean stopped;

    /** @param grace how long the process may take to clean up after SIGTERM */
    public SupervisedProcess(Duration grace) {
        this.grace = grace;
    }

    /**
     * Runs the process until it exits, or stops it when its right to run is lost.
     *
     * @param started receives the process, and must not block
     * @return the exit code; empty if the process was stopped because that right was lost
     * @throws InterruptedException if the process was stopped for another reason, perhaps before it started
     */
    public OptionalInt run(ProcessBuilder builder, Consumer<Process> started, CompletableFuture<?> lost)
            throws IOException, InterruptedException {
        lost.thenRun(() -> overdue.completeOnTimeout(true, GRACE_AFTER_LOSS.toNanos(), TimeUnit.NANOSECONDS));
        try {
            Process running = start(builder);
            started.accept(running);
            CompletableFuture.anyOf(running.onExit(), lost).get();
            failIfStopped();
            return running.isAlive() ? OptionalInt.empty() : OptionalInt.of(running.exitValue());
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        } finally {
            stop();
            release();
        }
    }

    private synchronized void release() {
        if (process != null) {
            Watchdog.release(process);
        }
    }

    private synchronized Process start(ProcessBuilder builder) throws IOException, InterruptedException {
        failIfStopped();
        restoreLocale(builder.environment());
        Process started = Watchdog.start(builder);
        process = started;
        return started;
    }

    private static void restoreLocale(Map<String, String> environment) {
        String saved = environment.remove(USER_LOCALE);
        if (saved != null) {
            environment.keySet().removeAll(List.of("LANG", "LC_CTYPE"));
            saved.lines()
                    .map(line -> line.split("=", 2))
                    .filter(pair -> pair.length == 2)
                    .forEach(pair -> environment.put(pair[0], pair[1]));
        }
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
    public synchronized void stop() {
        stopped = true;
        Process running = process;
        if (running == null || !running.isAlive()) {
            return;
        }
        List<ProcessHandle> all = withDescendants(List.of(running.toHandle()));
        all.forEach(ProcessHandle::destroy);
        await(CompletableFuture.anyOf(exitOf(all), overdue), grace);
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
