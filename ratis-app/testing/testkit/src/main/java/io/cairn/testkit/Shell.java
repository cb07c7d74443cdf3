package io.cairn.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Runs shell commands for signals, networks and mounts. Some need root. Thread-safe. */
public final class Shell {
    /** The timeout of a command. It is long enough to create and copy disk images on a loaded machine. */
    private static final long SECONDS = 90;

    private Shell() {}

    /** A command's exit code and output. */
    public record Result(int exitCode, String output) {
        public boolean succeeded() {
            return exitCode == 0;
        }
    }

    /** @throws IllegalStateException if the command takes longer than 90 s */
    public static Result tryRun(String command) {
        try {
            // Use a file, because a pipe would have to be drained while waiting.
            Path output = Files.createTempFile("cairn-testkit", ".txt");
            try {
                Process process = new ProcessBuilder("sh", "-c", command)
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();
                process.getOutputStream().close();
                if (!process.waitFor(SECONDS, TimeUnit.SECONDS)) {
                    process.destroyForcibly();
                    throw new IllegalStateException("still running after " + SECONDS + " s: " + command);
                }
                return new Result(
                        process.exitValue(), new String(Files.readAllBytes(output), StandardCharsets.UTF_8).strip());
            } finally {
                Files.deleteIfExists(output);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted: " + command, e);
        }
    }

    /** @throws IllegalStateException if the command fails */
    public static void run(String command) {
        Result result = tryRun(command);
        if (!result.succeeded()) {
            throw new IllegalStateException("'" + command + "' failed: " + result.output());
        }
    }

    public static boolean isRoot() {
        return "root".equals(System.getProperty("user.name"));
    }
}
