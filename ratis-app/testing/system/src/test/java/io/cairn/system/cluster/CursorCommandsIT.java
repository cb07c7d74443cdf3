package io.cairn.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.cli.CliInProcess;
import io.cairn.client.CairnClient;
import io.cairn.client.ConsumerOptions;
import io.cairn.client.Cursor;
import io.cairn.client.CursorConsumer;
import io.cairn.client.Log;
import io.cairn.testkit.Await;
import io.cairn.testkit.Clusters;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands for cursors against a real peer. */
class CursorCommandsIT {
    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private String endpoint;

    private String cairn(int exitCode, String words) {
        return CliInProcess.run(exitCode, arguments(words));
    }

    /** Also returns the output of the program that the command starts. */
    private String cairnProcess(int exitCode, String words, String... more) throws IOException {
        return CliProcess.run(directory, exitCode, arguments(words, more));
    }

    private String[] arguments(String words, String... more) {
        return Stream.of(
                        Stream.of("--endpoints=" + endpoint, "--dial-timeout=1m", "--command-timeout=1m"),
                        Stream.of(words.split(" ")),
                        Stream.of(more))
                .flatMap(part -> part)
                .toArray(String[]::new);
    }

    /** Omits the log lines, which share the output. */
    private static Stream<String> records(String output) {
        return output.lines().filter(line -> line.length() == 1);
    }

    @Test
    void shouldMoveACursorOnlyPastProcessedOrAcceptedRecords() throws IOException {
        endpoint = "127.0.0.1:"
                + clusters.of(1, directory).start().peer(1).address().clientPort();
        try (CairnClient client = CairnClient.builder(List.of(endpoint))
                .requestTimeout(Await.LONG)
                .build()) {
            Log jobs = client.log("jobs");
            List.of("a", "b", "c", "d").forEach(jobs::append);

            assertThat(cairnProcess(
                            1,
                            "log read jobs --cursor=worker -- sh -c",
                            "read -r job; echo $RECORD_POSITION=$job; [ $job = a ]"))
                    .contains("1=a\n2=b\n", "exited with 1 for record 2 of jobs");
            assertThat(records(cairn(0, "log read jobs --cursor=worker --peek")))
                    .containsExactly("b", "c", "d");

            jobs.trim(3);
            assertThat(cairn(1, "doctor")).contains("`cairn log cursor reset --skip-removed jobs worker`");
            assertThat(cairn(11, "log read jobs --cursor=worker --peek")).contains("reset --skip-removed jobs worker");
            cairn(0, "log cursor reset --skip-removed jobs worker");
            assertThat(cairn(128, "log read --prefix jo --cursor=worker"))
                    .contains("the cursor worker belongs to jobs");

            cairn(0, "log retain jobs --records=9 --wait-for-cursors");
            assertThat(cairn(0, "log retain jobs --records=1")).contains("waits for cursors");

            try (CursorConsumer blocked =
                    jobs.consume("worker", ConsumerOptions.DEFAULTS.maxBackoff(Duration.ofMillis(50)), job -> {
                        throw new IOException("the database is down");
                    })) {
                Await.until("it is blocked", () -> jobs.cursors().get(0).state() == Cursor.State.BLOCKED);
                assertThat(blocked.problems()).isNotEmpty();
                assertThat(cairn(0, "log cursor list")).contains("blocked: a record has failed");
                assertThat(cairn(12, "log read jobs --cursor=worker")).contains("a running consumer holds the cursor");
                assertThat(cairn(1, "doctor"))
                        .contains("the cursor worker of jobs is blocked, because a record has failed");
            }
            assertThat(records(cairnProcess(0, "log read jobs --cursor=worker -- cat")))
                    .containsExactly("c", "d");
            assertThat(cairn(0, "log retain jobs --records=1 --wait-for-cursors=false"))
                    .doesNotContain("waits");
        }
    }

    @Test
    void shouldSayWhatWasAssumedOrNotChecked() {
        endpoint = "127.0.0.1:"
                + clusters.of(1, directory).start().peer(1).address().clientPort();
        cairn(0, "log append orders one");
        for (String command : List.of("log read orders", "log cursor reset orders billing")) {
            assertThat(cairn(0, command + " --since=2020-01-02T03:04")).contains("assuming the zone");
            assertThat(cairn(0, command + " --since=2020-01-02T03:04Z")).doesNotContain("assuming");
        }

        Stream.of("user add root:secret", "user add monitor:secret", "auth enable")
                .forEach(words -> cairn(0, words));
        assertThat(CliInProcess.run(0, arguments("--user=monitor:secret doctor")))
                .contains("Not checked: the cursors")
                .doesNotContain("no problems found:");
        assertThat(CliInProcess.run(0, arguments("--user=root:secret doctor")))
                .contains("no problems found:")
                .doesNotContain("Not checked");
    }
}
