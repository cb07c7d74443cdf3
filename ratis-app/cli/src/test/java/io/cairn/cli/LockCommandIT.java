package io.cairn.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.cli.text.ExitCode;
import io.cairn.testkit.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how {@code cairn lock} handles termination. Uses real processes, because it needs real signals. */
class LockCommandIT {
    private static final Duration TIMEOUT = Duration.ofSeconds(120);

    /** A shell command that takes one second to clean up after SIGTERM. */
    private static final String CLEANS_UP =
            "trap 'sleep 1; touch ended; exit 0' TERM; touch started; while [ -e started ]; do sleep 0.1; done";

    /** A shell command that runs until the test's directory is deleted. */
    private static final String RUNS = "touch started; while [ -e started ]; do sleep 0.1; done";

    /** Shorter than the time that a command gets to clean up while the lock is still held. */
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(25);

    @TempDir
    Path folder;

    /** Whether the command had exited when the lock was released. */
    private final List<Boolean> givenBack = Collections.synchronizedList(new ArrayList<>());

    private void revoked() {
        givenBack.add(Files.exists(folder.resolve("ended")));
    }

    private Process lock(FakeEtcd etcd, String... command) throws IOException {
        List<String> all = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                Cairn.class.getName(),
                "--endpoints=" + etcd.endpoint(),
                "--command-timeout=1m",
                "--dial-timeout=1m",
                "lock",
                "l"));
        all.addAll(List.of(command));
        return new ProcessBuilder(all)
                .directory(folder.toFile())
                .redirectError(folder.resolve("errors").toFile())
                .start();
    }

    private static void whileRunning(Process process, String what, BooleanSupplier condition) {
        Await.until(what, () -> {
            assertTrue(process.isAlive(), "the process has exited");
            return condition.getAsBoolean();
        });
    }

    /** Terminates the process and returns its exit code. */
    private int exitCode(Process process) throws Exception {
        process.toHandle().destroy();
        try {
            assertTrue(process.waitFor(TIMEOUT.toSeconds(), TimeUnit.SECONDS), "still runs");
            return process.exitValue();
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    @Test
    void shouldReleaseTheLockOnlyAfterItsCommandExits() throws Exception {
        try (FakeEtcd etcd = FakeEtcd.free(this::revoked)) {
            Process process = lock(etcd, "--", "sh", "-c", CLEANS_UP);
            whileRunning(process, "the command starts", () -> Files.exists(folder.resolve("started")));
            assertEquals(ExitCode.INTERRUPTED, exitCode(process));
            assertEquals(List.of(true), givenBack);
        }
    }

    @Test
    void shouldFailWhenTerminatedBeforeItHasTheLock() throws Exception {
        try (FakeEtcd etcd = FakeEtcd.taken(this::revoked)) {
            Process process = lock(etcd, "touch", "started");
            whileRunning(process, "it waits for the lock", () -> etcd.watches() > 0);
            assertEquals(ExitCode.INTERRUPTED, exitCode(process));
            assertFalse(Files.exists(folder.resolve("started")));
            assertEquals(1, givenBack.size(), "it no longer queues");
        }
    }

    @Test
    void shouldExitWithZeroWhenTerminatedWithoutACommand() throws Exception {
        try (FakeEtcd etcd = FakeEtcd.free(this::revoked)) {
            Process process = lock(etcd);
            assertEquals("l/4d", process.inputReader(StandardCharsets.UTF_8).readLine());
            assertEquals(ExitCode.OK, exitCode(process));
            assertEquals(1, givenBack.size());
        }
    }

    /** The child ignores SIGTERM, and its parent exits first. */
    @Test
    void shouldTerminateTheCommandAndItsDescendantsWhenTheLockIsLost() throws Exception {
        try (FakeEtcd etcd = FakeEtcd.free(this::revoked)) {
            etcd.ttl(6);
            Process process = lock(etcd, "--", "sh", "-c", "(trap '' TERM; " + RUNS + ") & wait");
            whileRunning(process, "the command starts", () -> Files.exists(folder.resolve("started")));
            List<ProcessHandle> command = process.descendants().toList();
            etcd.ttl(0);

            assertEquals(ExitCode.ERROR, ownExitCode(process));
            assertTrue(Files.readString(folder.resolve("errors")).contains("the lock was lost"));
            Await.until("no process of the command runs", () -> command.stream().noneMatch(LockCommandIT::runs));
        }
    }

    @Test
    void shouldReleaseTheLockAlthoughABackgroundProcessHasTheOutput() throws Exception {
        try (FakeEtcd etcd = FakeEtcd.free(this::revoked)) {
            String waitsForIt = "until [ -e go ]; do sleep 0.1; done";
            Process process = lock(etcd, "--", "sh", "-c", "(" + RUNS + ") & echo $ETCD_LOCK_KEY; " + waitsForIt);
            assertEquals("l/4d", process.inputReader(StandardCharsets.UTF_8).readLine());
            whileRunning(process, "the background process starts", () -> Files.exists(folder.resolve("started")));
            List<ProcessHandle> command = process.descendants().toList();
            Files.createFile(folder.resolve("go"));

            assertEquals(ExitCode.OK, ownExitCode(process));
            assertEquals(1, givenBack.size());
            assertTrue(command.stream().anyMatch(LockCommandIT::runs), "the background process continues");
        }
    }

    private static int ownExitCode(Process process) throws InterruptedException {
        try {
            assertTrue(process.waitFor(EXIT_TIMEOUT.toSeconds(), TimeUnit.SECONDS), "still runs");
            return process.exitValue();
        } finally {
            process.destroyForcibly();
        }
    }

    /** An orphan that nobody reaps counts as alive, but has no executable. */
    private static boolean runs(ProcessHandle process) {
        return process.isAlive() && process.info().command().isPresent();
    }
}
