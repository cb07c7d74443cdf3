package io.cairn.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

/** Runs shell commands for signals, networks and mounts. Some need root. Thread-safe. */
public final class Shell {
    /** Long enough to create and copy disk images on a loaded machine. */
    private static final long SECONDS = 90;

    private Shell() {}

    /** A command's exit code and output. */
    public record Ended(int code, String said) {
        public boolean well() {
            return code == 0;
        }
    }

    /** @throws IllegalStateException when it takes longer than 90 s */
    public static Ended tried(String command) {
        try {
            // Use a file, because a pipe would have to be drained while waiting.
            Path said = Files.createTempFile("cairn-testkit", ".txt");
            try {
                Process process = new ProcessBuilder("sh", "-c", command)
                        .redirectErrorStream(true)
                        .redirectOutput(said.toFile())
                        .start();
                process.getOutputStream().close();
                if (!process.waitFor(SECONDS, TimeUnit.SECONDS)) {
                    process.destroyForcibly();
                    throw new IllegalStateException("still runs after " + SECONDS + " s: " + command);
                }
                return new Ended(
                        process.exitValue(), new String(Files.readAllBytes(said), StandardCharsets.UTF_8).strip());
            } finally {
                Files.deleteIfExists(said);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted: " + command, e);
        }
    }

    /** @throws IllegalStateException when it fails */
    public static void run(String command) {
        Ended ended = tried(command);
        if (!ended.well()) {
            throw new IllegalStateException("'" + command + "' failed: " + ended.said());
        }
    }

    public static boolean isRoot() {
        return "root".equals(System.getProperty("user.name"));
    }
}
