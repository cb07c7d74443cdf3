package io.cairn.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.client.CairnClient;
import io.cairn.common.DurableFiles;
import io.cairn.store.offline.Inspection;
import io.cairn.testkit.Await;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Small writes must not make the number of a peer's files grow forever. */
@Tag("slow")
class SmallFilesIT {
    private static final int FLUSHES = 280;

    /** A merge is due at 256 tables of one family. Each later flush adds a table to several families. */
    private static final int TABLES_MAX = 200;

    private static long tables(Path directory) throws IOException {
        return DurableFiles.list(Inspection.live(directory.resolve("n1/store"))).stream()
                .filter(file -> file.toString().endsWith(".sst"))
                .count();
    }

    @Test
    void shouldMergeTheTablesOfSingleWrites(@TempDir Path directory) {
        try (CairnCluster cluster =
                CairnCluster.builder().peers(1).dataDirectory(directory).start()) {
            CairnClient client = cluster.client();
            String endpoint = cluster.endpoints().getFirst();
            for (int i = 0; i < FLUSHES; i++) {
                client.log("events").append("event " + i);
                client.kv().put("last", "event " + i);
                // A snapshot flushes the store.
                client.snapshots().create(endpoint, Await.LONG);
            }

            Await.value("the number of tables", () -> tables(directory), count -> count < TABLES_MAX);
            assertEquals(FLUSHES + 1, client.log("events").append("one more"));
        }
    }
}
