package io.cairn.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A server process that can be killed, paused and restarted. Only its own pid is ever signalled. One thread controls
 * it, and any thread may query it.
 */
public class ChildProcess implements AutoCloseable {
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(60);

    private final String name;
    private final List<Process> all = new CopyOnWriteArrayList<>();
    private volatile @Nullable Process process;
    private volatile boolean paused;

    /** @param name the process's name in failure messages */
    public ChildProcess(String name) {
        this.name = name;
    }

    public final String name() {
        return name;
    }

    /**
     * Starts the process with empty stdin and returns immediately.
     *
     * @param output the file that its output is appended to
     * @throws IllegalStateException if it is already running
     */
    public void start(ProcessBuilder command, Path output) {
        if (alive()) {
            throw new IllegalStateException(name + " is already running");
        }
        paused = false;
        Process started;
        try {
            started = command.redirectInput(Path.of("/dev/null").toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()))
                    .start();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot start " + name, e);
        }
        all.add(started);
        process = started;
    }

    public boolean alive() {
        Process now = process;
        return now != null && now.isAlive();
    }

    /** @throws IllegalStateException when it was never started */
    public long pid() {
        return started().pid();
    }

    private Process started() {
        Process now = process;
        if (now == null) {
            throw new IllegalStateException(name + " was not started");
        }
        return now;
    }

    /** Sends SIGKILL and waits for the process to exit. Does nothing if it is not running. */
    public void kill() {
        Process now = process;
        if (now != null) {
            now.destroyForcibly();
            exitCode(EXIT_TIMEOUT);
            paused = false;
        }
    }

    /** Sends SIGTERM and returns immediately. */
    public void terminate() {
        Process now = process;
        if (now != null) {
            now.destroy();
        }
    }

    /** Sends SIGSTOP. */
    public void pause() {
        Shell.run("kill -STOP " + pid());
        paused = true;
    }

    /** Sends SIGCONT if the process is paused. */
    public void resume() {
        if (paused && alive()) {
            Shell.run("kill -CONT " + pid());
        }
        paused = false;
    }

    public boolean paused() {
        return paused;
    }

    /** Returns whether the process exited within the timeout or was not running. */
    public boolean exited(Duration timeout) {
        Process now = process;
        try {
            return now == null || now.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new AssertionError("interrupted", e);
        }
    }

    /**
     * Waits for the process to exit on its own.
     *
     * @throws AssertionError if the process is still running after the timeout
     */
    public int exitCode(Duration timeout) {
        if (!exited(timeout)) {
            throw new AssertionError(name + " is still running after " + timeout);
        }
        return started().exitValue();
    }

    /** Returns the exit codes of all finished runs, oldest first. */
    public List<Integer> exits() {
        return all.stream()
                .filter(one -> !one.isAlive())
                .map(Process::exitValue)
                .toList();
    }

    @Override
    public void close() {
        kill();
    }
}
