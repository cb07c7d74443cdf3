package io.cairn.conformance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.testkit.Await;
import io.cairn.testkit.Etcdctl;
import io.cairn.testkit.RequiresEtcd;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Like {@link EtcdctlIT}, for long-running commands that wait for other clients or follow their changes. */
@RequiresEtcd
class EtcdctlSessionsIT extends WithEtcdctl {

    /** The only way to see that a command stays blocked is to wait. */
    private static final Duration BLOCKED_FOR = Duration.ofMillis(700);

    @Test
    void shouldElectOneAfterTheOther() throws IOException, InterruptedException {
        assertEquals(elected(both.withEtcd()), elected(both.withCairn()));
    }

    /** The output of the first leader, the second leader and an observer. */
    private static List<String> elected(Etcdctl etcdctl) throws IOException, InterruptedException {
        try (Running first = new Running(etcdctl, "elect team one")) {
            first.await("one");
            try (Running second = new Running(etcdctl, "elect team two");
                    Running observer = new Running(etcdctl, "elect -l team")) {
                observer.await("one");
                Await.holds(
                        "the second command is blocked",
                        BLOCKED_FOR,
                        () -> second.printed().isEmpty());
                int exitCode = first.terminate();
                second.await("two");
                observer.await("two");
                return List.of("exit code " + exitCode, first.printed(), second.printed(), observer.printed());
            }
        }
    }

    @Test
    void shouldLockOneAfterTheOther() throws IOException, InterruptedException {
        assertEquals(locked(both.withEtcd()), locked(both.withCairn()));
    }

    private static List<String> locked(Etcdctl etcdctl) throws IOException, InterruptedException {
        try (Running first = new Running(etcdctl, "lock door")) {
            first.await("door/");
            try (Running second = new Running(etcdctl, "lock door echo mine")) {
                Await.holds(
                        "the second command is blocked",
                        BLOCKED_FOR,
                        () -> second.printed().isEmpty());
                int exitCode = first.terminate();
                second.await("mine");
                return List.of("exit code " + exitCode, first.printed(), second.printed());
            }
        }
    }

    /** Mirrors in each direction, with different keys. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldMirror(boolean toCairn) throws IOException, InterruptedException {
        Etcdctl from = toCairn ? both.withEtcd() : both.withCairn();
        Etcdctl to = toCairn ? both.withCairn() : both.withEtcd();
        String target = (toCairn ? both.cairn() : both.etcd()).address();
        String source = toCairn ? "of-etcd/" : "of-cairn/";
        for (String line : List.of("put %sa 1", "put %sb 2", "put other 0")) {
            assertEquals(0, from.run(Etcdctl.words(line.formatted(source)), "").exitCode());
        }
        String line = "make-mirror --prefix=" + source + " --dest-prefix=copy-" + source + " " + target;
        try (Running mirror = new Running(from, line)) {
            awaitKeys(to, source, "a\n1\n", "b\n2\n");
            for (String change : List.of("put %sa 3", "del %sb", "put %sc 4")) {
                assertEquals(
                        0, from.run(Etcdctl.words(change.formatted(source)), "").exitCode(), mirror.printed());
            }
            awaitKeys(to, source, "a\n3\n", "c\n4\n");
        }
    }

    private static void awaitKeys(Etcdctl etcdctl, String source, String... rows) {
        StringBuilder expected = new StringBuilder();
        for (String row : rows) {
            expected.append("copy-").append(source).append(row);
        }
        List<String> get = List.of("get", "copy-" + source, "--prefix");
        Await.value("the mirror has " + expected, () -> etcdctl.run(get, "").out(), expected.toString()::equals);
    }

    /** A command that runs until it is terminated. */
    private static final class Running implements AutoCloseable {
        private final Path output;
        private final Process process;

        Running(Etcdctl etcdctl, String line) throws IOException {
            output = Files.createTempFile(directory, "running", "");
            process = etcdctl.start(Etcdctl.words(line), output);
        }

        String printed() {
            try {
                return EtcdctlText.of(Files.readString(output, StandardCharsets.ISO_8859_1));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        void await(String text) {
            Await.value("it prints " + text, this::printed, printed -> printed.contains(text));
        }

        /** Sends SIGTERM, which makes the command release what it holds, and returns the exit code. */
        int terminate() throws InterruptedException {
            process.destroy();
            assertTrue(process.waitFor(Await.LONG.toMillis(), TimeUnit.MILLISECONDS), "does not exit");
            return process.exitValue();
        }

        @Override
        public void close() {
            process.destroyForcibly();
        }
    }
}
