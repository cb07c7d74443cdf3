package io.cairn.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.client.CairnClient;
import io.cairn.testkit.Await;
import io.cairn.testkit.Directories;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An embedded peer does not restart automatically. */
class RepairIT {
    private static final String VALUE = "x".repeat(1 << 20);

    @TempDir
    Path directory;

    @Test
    void shouldStopWhenCorruptAndBeRepairedAtTheNextStartup() throws Exception {
        try (CairnCluster cluster =
                        CairnCluster.builder().peers(3).dataDirectory(directory).start();
                CairnClient client =
                        FaultsIT.patient(cluster.peer("n1").endpoints()).build()) {
            client.kv().put("unread", VALUE);
            client.snapshots().create(cluster.endpoints().get(0), Await.LONG);
            damageLargestTable(directory.resolve("n1/store"));

            client.maintenance().beginCheck();

            Await.until("n1 stops", () -> cluster.peer("n1").stopReason().isPresent());
            String reason = cluster.peer("n1").stopReason().orElseThrow();
            assertTrue(reason.contains("the next startup repairs it"), reason);
            cluster.stop("n1");
            cluster.start("n1");
            assertEquals(VALUE, client.kv().get("unread").orElseThrow().value().text());
            assertTrue(
                    client.status().peer(cluster.endpoints().get(0)).repairAge().isPresent());

            Files.setLastModifiedTime(
                    directory.resolve("n1/evidence/reason"),
                    FileTime.from(Instant.now().minus(Duration.ofDays(1))));
            assertEquals(
                    Optional.empty(),
                    client.status().peer(cluster.endpoints().get(0)).repairAge());
        }
    }

    private static void damageLargestTable(Path store) throws IOException {
        Path table = Directories.files(store).stream()
                .filter(file -> file.toString().endsWith(".sst"))
                .max(Comparator.comparingLong(file -> file.toFile().length()))
                .orElseThrow();
        try (RandomAccessFile file = new RandomAccessFile(table.toFile(), "rw")) {
            file.write(new byte[] {-1, -1});
        }
    }
}
