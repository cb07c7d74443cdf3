package io.cairn.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.cli.CliInProcess;
import io.cairn.client.CairnClient;
import io.cairn.client.LogRecord;
import io.cairn.client.Start;
import io.cairn.testkit.Await;
import io.cairn.testkit.Clusters;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands that import, erase and delete records against a real peer. */
class RecordCommandsIT {
    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private String endpoint;

    private String cairn(int exitCode, String words) {
        return CliInProcess.run(exitCode, arguments(words));
    }

    private String[] arguments(String words) {
        return ("--endpoints=" + endpoint + " --dial-timeout=1m --command-timeout=2m " + words).split(" ");
    }

    private Path file(String name, String text) throws IOException {
        return Files.writeString(directory.resolve(name), text);
    }

    private static List<Path> filesWith(Path data, String text) throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> files = Files.walk(data)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                if (new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1).contains(text)) {
                    found.add(file);
                }
            }
        }
        return found;
    }

    @Test
    void shouldImportOnceAndEraseFromTheDisk() throws IOException {
        var peer = clusters.of(1, directory).start().peer(1);
        endpoint = "127.0.0.1:" + peer.address().clientPort();
        String secret = "Zq8Kp3Xw7Lm2Vb9N";
        byte[] noise = new byte[30_000];
        new Random(1).nextBytes(noise);
        String large = Base64.getEncoder()
                .encodeToString((new String(noise, StandardCharsets.ISO_8859_1) + secret)
                        .getBytes(StandardCharsets.ISO_8859_1));
        String first = """
            \uFEFF{"log": "p/1", "text": "%s", "tags": ["ana"], "time": "2020-01-01T01:00:00+01:00"}\r
            \r
            {"log": "p/2", "value": "AP8K", "headers": {"h": "1"}, "time": "2021-01-01T00:00:00Z"}
            """.formatted(secret);
        String rest = "{\"log\": \"p/1\", \"value\": \"" + large + "\", \"tags\": [\"ana\"]}";
        assertThat(cairn(0, "log import " + file("part", first))).contains("imported 2 records of 2 logs");
        assertThat(cairn(0, "log import " + file("all", first + rest))).contains("imported 1 record ", "skipped 2");
        assertThat(cairn(10, "log import " + file("other", rest))).contains("already has another record at position 1");
        assertThat(cairn(3, "log import " + file("bad", "\n{\"log\": \"x\", \"value\": \"a b\"}")))
                .contains("line 2", "not base64");
        String twice = "{\"log\": \"x\", \"text\": \"\", \"headers\": {\"h\": \"1\", \"h\": \"2\"}}";
        assertThat(cairn(3, "log import " + file("twice", twice))).contains("\"h\" appears twice");

        cairn(0, "snapshot create");
        assertThat(filesWith(peer.data(), secret)).hasSizeGreaterThan(1);
        cairn(0, "log read --prefix p/ --tag=ana --cursor=mine -w json");
        assertThat(cairn(0, "log redact --prefix p/ --tag=ana --yes"))
                .contains("redacted 2 records", "a cursor still stores this tag", "mine");
        cairn(0, "log cursor delete --prefix p/ mine");
        assertThat(cairn(0, "log purge")).contains(": clear");
        assertThat(filesWith(peer.data(), secret)).isEmpty();
        assertThat(cairn(0, "log import " + directory.resolve("all"))).contains("imported 0 records");

        String export = cairn(0, "log read --prefix p/ -w json");
        assertThat(cairn(1, "log delete --prefix p/")).contains("2 logs with 3 records", "--yes");
        cairn(0, "log delete --prefix p/ --yes");
        assertThat(cairn(0, "log import " + file("export", export))).contains("imported 3 records");
        cairn(0, "log append trimmed a");
        cairn(0, "log trim trimmed --before=2");
        Path unknown = file("unknown", "{\"log\": \"trimmed\", \"text\": \"b\"}");
        assertThat(cairn(10, "log import " + unknown)).contains("position 1 of the log trimmed is trimmed");
        assertThat(cairn(0, "log import --skip-trimmed " + unknown))
                .contains("skipped 1 at positions that are trimmed");
        try (CairnClient client = CairnClient.builder(List.of(endpoint))
                .requestTimeout(Await.LONG)
                .build()) {
            List<LogRecord> records = client.logs("p/").read(Start.OLDEST).toList();
            assertThat(records).extracting(LogRecord::isRedacted).containsExactly(true, false, true);
            assertThat(records.get(1).value().toByteArray()).containsExactly(0, 0xff, '\n');
            assertThat(records.get(1).headers()).isEqualTo(Map.of("h", "1", "cairn-time", "2021-01-01T00:00:00Z"));
        }
    }

    @Test
    void shouldEraseAllCopiesButKeepACouponUsed() throws IOException {
        var peer = clusters.of(1, directory).start().peer(1);
        endpoint = "127.0.0.1:" + peer.address().clientPort();
        String secret = "Zq8Kp3Xw7Lm2Vb9N";
        String coupon = "--tag=coupon:7 --unless-tag=coupon:7 --unless-prefix=mail/";
        cairn(0, "log append mail/out " + secret + " --tag=user:" + secret + " " + coupon);
        cairn(0, "log work mail/out --name=senders --max-attempts=1 --drain -- false");
        cairn(0, "log append mail/out " + secret + " --tag=user:" + secret + " --delay=1h");
        String before = cairn(0, "log read mail/out -w json");

        assertThat(cairn(0, "log redact --prefix mail/ --tag=user:" + secret + " --keep-tag=coupon:* --yes"))
                .contains("redacted 1 record, 1 in dead letters, 1 in delayed appends");
        assertThat(cairn(0, "log purge")).contains(": clear", "removed members");
        assertThat(filesWith(peer.data(), secret)).isEmpty();
        assertThat(cairn(17, "log append mail/2 again " + coupon)).contains("conflict");

        String after = cairn(0, "log read mail/out -w json");
        cairn(0, "log import " + file("before", before.replace("mail/out", "copy")));
        assertThat(cairn(0, "log import " + file("after", after.replace("mail/out", "copy"))))
                .contains("redacted 1 of those");
        assertThat(cairn(0, "log read copy -w json"))
                .contains("coupon:7", "redacted")
                .doesNotContain(secret);
        assertThat(CliInProcess.run(1, "--endpoints=" + endpoint, "log", "retain", "--prefix", "", "--records=1"))
                .contains("every log", "--yes");
    }

    @Test
    void shouldReadInputAsItWasMeantOrRejectIt() throws IOException {
        endpoint = "127.0.0.1:"
                + clusters.of(1, directory).start().peer(1).address().clientPort();
        for (String word : List.of("placed", "shipped", "new")) {
            assertThat(cairn(3, "log import " + file(word, "{\"log\": \"x\", \"value\": \"" + word + "\"}")))
                    .contains("\"text\"");
        }
        List<String> times = List.of(
                "2020-01-01 01:00:00+01",
                "2020-01-01T00:00:00+0000",
                "2020-01-01 00:00:00 UTC",
                "2020-01-01T05:30+05:30");
        for (int i = 0; i < times.size(); i++) {
            cairn(
                    0,
                    "log import "
                            + file(
                                    "time",
                                    "{\"log\": \"t" + i + "\", \"text\": \"\", \"time\": \"" + times.get(i) + "\"}"));
            assertThat(cairn(0, "log read t" + i + " -w json")).contains("2020-01-01T00:00:00Z");
        }
        assertThat(cairn(128, "log append x a --tag=author:17,type:Added")).contains("several tags");
        assertThat(CliInProcess.run(
                        128, "log", "append", "x", "a", "--header", "Content-Type: text/plain; charset=utf-8"))
                .contains("NAME=VALUE");
        assertThat(cairn(1, "log append x a --at=2100-01-15-14:05")).contains("put a T");
        assertThat(cairn(1, "log work mistyped --name=q --drain -- true")).contains("nothing to drain");

        cairn(0, "log trim t0 --before=2");
        assertThat(cairn(11, "log cursor reset t0 c --since=-1h")).contains("trimmed");
        cairn(0, "log cursor reset t0 c --since=-1h --skip-removed");
    }

    @Test
    void shouldRetryACommandOfAQueueWithoutDelayingTheOtherJobs() throws IOException {
        endpoint = "127.0.0.1:"
                + clusters.of(1, directory).start().peer(1).address().clientPort();
        Path script = file("job.sh", "read job; echo \"ran $job $RECORD_ATTEMPT\"; test $job != poison");
        cairn(0, "log append jobs poison good");
        cairn(0, "log append jobs never --delay=24h");

        String output = CliProcess.run(
                directory, 0, arguments("log work jobs --name=q --max-attempts=2 --drain -- sh " + script));
        assertThat(output).contains("the command exited with 1").doesNotContain("\tat ", "no records");
        assertThat(output.lines().filter(line -> line.startsWith("ran ")))
                .containsExactlyInAnyOrder("ran poison 1", "ran good 1", "ran poison 2");
        assertThat(cairn(0, "log read dead-letter/q")).contains("poison");
        assertThat(cairn(0, "log read jobs")).doesNotContain("never");
    }
}
