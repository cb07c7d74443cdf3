package io.cairn.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import ch.qos.logback.classic.Level;
import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.testkit.Await;
import io.cairn.testkit.ChildProcess;
import io.cairn.testkit.Directories;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.slf4j.helpers.NOP_FallbackServiceProvider;

/** Tests the externally visible behavior of applications that embed peers. Each application runs in its own JVM. */
@Tag("slow")
class ProgramIT {
    @TempDir
    Path directory;

    /** Returns from main as soon as its peer is ready. */
    static final class ReturnsFromMain {
        public static void main(String[] args) throws InterruptedException {
            CairnPeer peer = CairnPeer.builder("n1", Path.of("data"))
                    .setting("election-timeout", "200ms")
                    .start();
            peer.awaitReady(Await.LONG);
            Thread main = Thread.currentThread();
            DaemonThreads.start("test", () -> {
                Await.termination(main);
                System.out.println("main has returned");
            });
        }
    }

    /** The example test from docs/guides/testing.md. */
    static final class ShortTest {
        public static void main(String[] args) throws InterruptedException {
            try (CairnCluster cluster = CairnCluster.start(3)) {
                cluster.client().kv().put("greeting", "hello");
                cluster.stop(cluster.leader());
                cluster.client().kv().get("greeting");
            }
        }
    }

    @Test
    void shouldRunWithoutAPortUntilItsPeerStopsAndReportWhyWithoutALoggingBackend() throws Exception {
        try (ChildProcess program =
                start(ReturnsFromMain.class, "-Dslf4j.provider=" + NOP_FallbackServiceProvider.class.getName())) {
            Await.until("main returns", () -> !program.alive() || output().contains("main has returned"));
            assertFalse(program.exited(Duration.ofMillis(300)), output());
            assertEquals(List.of(), listeningSockets(program.pid()));

            // Keep the index files. Otherwise their pending sync could stop the peer first, with a different message.
            Directories.files(directory.resolve("data/raft")).stream()
                    .filter(file -> !file.endsWith("commit-index") && !file.endsWith("synced-index"))
                    .forEach(Directories::delete);

            assertTrue(program.exited(Await.LONG), output());
            assertTrue(output().matches("(?s).*\ncairn: n1 stopped: the Raft log was deleted.*"), output());
        }
    }

    @Test
    void shouldLogAFewLinesInAShortTest() throws Exception {
        Files.writeString(directory.resolve("logback.xml"), """
            <configuration>
              <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
                <encoder><pattern>LOGGED %level %logger %msg%n</pattern></encoder>
              </appender>
              <root level="INFO"><appender-ref ref="console"/></root>
            </configuration>
            """);
        try (ChildProcess program = start(ShortTest.class, "-Dlogback.configurationFile=logback.xml")) {
            assertEquals(0, program.exitCode(Await.LONG), output());

            // Expect about ten lines, plus elections and slow requests on a busy host. Ratis would raise that to about
            // 400.
            assertTrue(
                    output().lines()
                                    .filter(line -> line.startsWith("LOGGED INFO"))
                                    .count()
                            < 30,
                    output());
            assertTrue(output().contains("n1 serves clients on"), output());
        }
    }

    @Test
    void shouldLeaveALevelThatTheApplicationGaveRatis() {
        var ratis = (ch.qos.logback.classic.Logger) LoggerFactory.getLogger("org.apache.ratis");
        ratis.setLevel(Level.INFO);
        try {
            RatisLogging.limitToWarnings();
            assertEquals(Level.INFO, ratis.getLevel());
        } finally {
            ratis.setLevel(null);
        }
    }

    private ChildProcess start(Class<?> main, String option) {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        String classPath = System.getProperty("java.class.path");
        ChildProcess program = new ChildProcess(main.getSimpleName());
        program.start(
                new ProcessBuilder(java, "-XX:TieredStopAtLevel=1", "-cp", classPath, option, main.getName())
                        .directory(directory.toFile()),
                directory.resolve("output"));
        return program;
    }

    private String output() throws IOException {
        return Files.readString(directory.resolve("output"));
    }

    /** The process's rows of Linux's TCP tables whose state is LISTEN. */
    private static List<String> listeningSockets(long pid) throws IOException {
        Path process = Path.of("/proc", String.valueOf(pid));
        Set<String> open = new HashSet<>();
        List<String> rows = new ArrayList<>();
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(process.resolve("fd"));
                DirectoryStream<Path> tables = Files.newDirectoryStream(process.resolve("net"), "{tcp,tcp6}")) {
            for (Path descriptor : descriptors) {
                try {
                    open.add(Files.readSymbolicLink(descriptor).toString());
                } catch (NoSuchFileException closedMeanwhile) {
                    // The descriptor has been closed, so it is not a listening socket.
                }
            }
            for (Path table : tables) {
                rows.addAll(Files.readAllLines(table));
            }
        }
        return rows.stream()
                .map(row -> row.strip().split(" +"))
                .filter(row -> row[3].equals("0A") && open.contains("socket:[" + row[9] + "]"))
                .map(row -> row[1])
                .toList();
    }
}
