package io.cairn.conformance;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.testkit.Await;
import io.cairn.testkit.Etcdctl;
import io.cairn.testkit.RequiresEtcd;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the real etcdctl against etcd and Cairn. The output must match, except for server-specific values. */
@RequiresEtcd
class EtcdctlIT extends WithEtcdctl {
    private static final long[] START_MILLIS = {700, 3_000, 12_000};

    static List<EtcdctlCommand> commands() throws IOException {
        return EtcdctlCommand.in("etcdctl.commands");
    }

    @ParameterizedTest
    @MethodSource("commands")
    void shouldPrintTheSame(EtcdctlCommand command) throws IOException, InterruptedException {
        both.assertSame(command);
    }

    /** These commands never exit, so the test compares their output once they have printed the last event. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "watch live --prefix",
                "watch live/a --prev-kv",
                "watch live --prefix -w json",
                "watch live/a live/c",
                "watch \"\" --from-key --rev=1",
                "watch live/a --rev=1 --prev-kv",
            })
    void shouldPrintTheSameWhileItWatches(String line) throws IOException, InterruptedException {
        String etcd = "";
        String cairn = "";
        // etcdctl does not signal when its watch starts. If it misses events, retry with a longer delay.
        for (int attempt = 0; attempt < START_MILLIS.length; attempt++) {
            etcd = watched(both.withEtcd(), line, attempt);
            cairn = watched(both.withCairn(), line, attempt);
            if (etcd.equals(cairn)) {
                return;
            }
        }
        assertEquals(etcd, cairn, line);
    }

    private static String watched(Etcdctl etcdctl, String line, int attempt) throws IOException, InterruptedException {
        Path output = Files.createTempFile(directory, "watch", "");
        // The end marker must be unique, because a watch may also print the markers of earlier runs, as previous values
        // or as history.
        String last = "end-" + Integer.toHexString(line.hashCode()) + "-" + attempt;
        String end = line.contains("json")
                ? Base64.getEncoder().encodeToString(last.getBytes(StandardCharsets.UTF_8))
                : last;
        Process process = etcdctl.start(Etcdctl.words(line), output);
        try {
            Await.pause(Duration.ofMillis(START_MILLIS[attempt]));
            for (String change :
                    List.of("put live/a 1", "put live/b 2", "put live/a 3", "del live/a", "put live/a " + last)) {
                etcdctl.run(Etcdctl.words(change), "");
            }
            Await.until(
                    "the last event is printed",
                    Duration.ofMinutes(1),
                    () -> !process.isAlive() || text(output).contains(end));
        } catch (Await.Overdue startedTooLate) {
            // The outputs differ, and the caller retries.
        } finally {
            process.destroyForcibly().waitFor();
        }
        // Header revisions differ between live and historical events.
        return EtcdctlText.of(text(output)).replaceAll("\"revision\":\\d+", "\"revision\":1");
    }

    private static String text(Path output) throws IOException {
        return Files.readString(output, StandardCharsets.ISO_8859_1);
    }
}
