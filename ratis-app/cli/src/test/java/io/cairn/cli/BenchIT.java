package io.cairn.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.testkit.Await;
import io.cairn.testkit.RealEtcd;
import io.cairn.testkit.RequiresEtcd;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@RequiresEtcd
class BenchIT {
    @Test
    void shouldRunEveryWorkloadWithoutErrors(@TempDir Path directory) throws IOException {
        try (RealEtcd etcd = new RealEtcd(directory)) {
            for (String kind : List.of("put", "get", "txn", "mixed", "range", "list", "watch", "renew")) {
                // On a busy host a run this short can end before its first response.
                Await.passes(() -> {
                    CommandLineRun run = CommandLineRun.of(
                            "--endpoints=" + etcd.address().clientUrl(),
                            "bench",
                            kind,
                            "--clients=2",
                            "--key-space=600",
                            "--warmup=0s",
                            "--duration=300ms");
                    assertEquals(0, run.exitCode(), kind + ": " + run.err());
                    assertTrue(run.out().contains(" 0 errors"), run.out());
                });
            }
            assertFillsWithLargeValues("--endpoints=" + etcd.address().clientUrl());
            assertRunsAsAUser("--endpoints=" + etcd.address().clientUrl());
        }
    }

    private static void assertFillsWithLargeValues(String endpoint) {
        CommandLineRun run = CommandLineRun.of(
                endpoint, "bench", "fill", "--key-prefix=large/", "--key-space=40", "--val-size=65536");
        assertEquals(0, run.exitCode(), run.err());
        assertEquals(
                40,
                CommandLineRun.of(endpoint, "get", "--prefix", "large/", "--keys-only")
                        .out()
                        .split("\\s+")
                        .length);
    }

    private static void assertRunsAsAUser(String endpoint) {
        for (String setUp : List.of("user add root:secret", "user grant-role root root", "auth enable")) {
            CommandLineRun run = CommandLineRun.of((endpoint + " " + setUp).split(" "));
            assertEquals(0, run.exitCode(), setUp + ": " + run.err());
        }
        for (String kind : List.of("put", "login")) {
            Await.passes(() -> {
                CommandLineRun run = CommandLineRun.of(
                        endpoint, "--user=root:secret", "bench", kind, "--rate=10", "--warmup=0s", "--duration=300ms");
                assertEquals(0, run.exitCode(), kind + ": " + run.err());
                assertTrue(run.out().contains(" 0 errors"), run.out());
            });
        }
    }
}
