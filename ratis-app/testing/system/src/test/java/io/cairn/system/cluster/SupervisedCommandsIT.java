package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.client.CairnClient;
import io.cairn.client.Cursor;
import io.cairn.common.Bytes;
import io.cairn.testkit.Await;
import io.cairn.testkit.Clusters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The commands that {@code lock}, {@code log work} and {@code log read} run, against a real peer and with real signals. */
class SupervisedCommandsIT {
    /** Starts a child, and notes the IDs of both processes. */
    private static final String HANGS = "sleep 600 & echo $$ $! >pids.tmp; mv pids.tmp pids; wait";

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir
    Path directory;

    private final List<Process> started = new ArrayList<>();
    private String endpoint;
    private CairnClient client;

    @BeforeEach
    void start() throws IOException {
        endpoint = "127.0.0.1:"
                + clusters.of(1, directory).start().peer(1).address().clientPort();
        client = CairnClient.builder(List.of(endpoint))
                .requestTimeout(Await.LONG)
                .build();
        client.log("jobs").append(Bytes.unsafeWrap(new byte[200_000]));
    }

    @AfterEach
    void close() {
        started.forEach(Process::destroyForcibly);
        client.close();
    }

    /** Returns the command that starts the command line in a process group of its own. */
    private List<String> launcher(String words) {
        List<String> command = new ArrayList<>(List.of(
                "setsid",
                ProcessHandle.current().info().command().orElseThrow(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                "io.cairn.cli.Cairn",
                "--endpoints=" + endpoint,
                "--dial-timeout=1m",
                "--command-timeout=1m"));
        command.addAll(List.of(words.split(" ")));
        return command;
    }

    private Process cairn(String words, String script) throws IOException {
        Files.deleteIfExists(directory.resolve("pids"));
        List<String> command = launcher(words);
        command.addAll(List.of("--", "sh", "-c", script));
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("output").toFile());
        builder.environment()
                .putAll(Map.of(
                        "LANG", "C", "LC_CTYPE", "C.UTF-8", "_CAIRN_USER_LOCALE", "LANG=de_DE.UTF-8\nLC_TIME=C\n"));
        started.add(builder.start());
        return started.getLast();
    }

    private List<String> awaitCommand() throws IOException {
        Await.until("the command runs", () -> Files.exists(directory.resolve("pids")));
        return List.of(Files.readString(directory.resolve("pids")).trim().split(" "));
    }

    /** An orphan that nobody has reaped has no executable. */
    private static void awaitEnd(List<String> pids) {
        Await.until(
                "the command and its child have ended",
                () -> pids.stream().noneMatch(pid -> Files.exists(Path.of("/proc", pid, "exe"))));
    }

    @Test
    void shouldEndACommandWithItsDescendantsWhenTheCommandLineEnds() throws IOException {
        for (String words : List.of("lock nightly", "log work jobs --name=q", "log read jobs --cursor=c")) {
            Process cairn = cairn(words, HANGS);
            List<String> pids = awaitCommand();
            cairn.destroyForcibly();
            awaitEnd(pids);
        }
        Process cairn = cairn("log read jobs --cursor=c", "trap 'touch cleaned' TERM; " + HANGS);
        List<String> pids = awaitCommand();
        cairn.destroy();
        awaitEnd(pids);
        assertTrue(Files.exists(directory.resolve("cleaned")));
    }

    @Test
    void shouldEndAJobAtItsDeadlineButCountNoAttemptForAStop() throws IOException, InterruptedException {
        Process cairn = cairn("log work jobs --name=q --max-attempts=1", HANGS);
        List<String> pids = awaitCommand();
        assertEquals(
                0,
                new ProcessBuilder("sh", "-c", "kill -TERM -" + cairn.pid())
                        .start()
                        .waitFor());
        cairn.waitFor();
        awaitEnd(pids);
        Cursor.Info queue = client.log("jobs").cursors().getFirst();
        assertEquals(
                List.of(1L, 0L, 0L),
                List.of(
                        queue.lag(),
                        queue.failures(),
                        queue.queue().orElseThrow().inFlight()));

        cairn = cairn("log work jobs --name=q --max-attempts=1 --job-timeout=2s --drain", "trap '' TERM; " + HANGS);
        awaitEnd(awaitCommand());
        assertEquals(0, cairn.waitFor());
        assertEquals(1, client.log("jobs").cursors().getFirst().deadLetters());
    }

    @Test
    void shouldGiveACommandTheLocaleOfItsUser() throws IOException, InterruptedException {
        assertEquals(
                0,
                cairn("lock locale", "echo $LANG/$LC_CTYPE/$LC_TIME/$_CAIRN_USER_LOCALE >locale")
                        .waitFor());
        assertEquals(
                "de_DE.UTF-8//C/", Files.readString(directory.resolve("locale")).trim());
    }

    @Test
    void shouldMoveACursorPastAPipeOnlyOnRequest() throws IOException, InterruptedException {
        for (boolean accepts : List.of(false, true)) {
            List<String> command = launcher("log read jobs --cursor=piped" + (accepts ? " --at-most-once" : ""));
            Process read = new ProcessBuilder(command)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            started.add(read);
            assertEquals(accepts, read.getInputStream().readAllBytes().length > 0);
            assertEquals(accepts, read.waitFor() == 0);
            assertEquals(accepts ? 1 : 0, client.log("jobs").cursors().size());
        }
    }
}
