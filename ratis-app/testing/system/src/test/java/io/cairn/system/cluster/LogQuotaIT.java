package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.Log;
import io.cairn.common.Bytes;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.Directories;
import io.cairn.testkit.PeerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The quota and the disk, with logs that are written, trimmed and compared while real peers serve them. */
@Tag("slow")
@Tag("storage")
class LogQuotaIT {
    private static final int QUOTA = 32 << 20;
    private static final int RECORD_BYTES = 256 << 10;

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final Random random = new Random(1);

    private Bytes record() {
        byte[] bytes = new byte[RECORD_BYTES];
        random.nextBytes(bytes);
        return Bytes.unsafeWrap(bytes);
    }

    /** Returns the bytes that were accepted. */
    private long fill(Log log) {
        CairnException refused = assertThrows(CairnException.class, () -> {
            for (int i = 0; i < 2000; i++) {
                log.append(record());
            }
        });
        assertEquals(CairnException.Kind.NO_SPACE, refused.kind());
        return log.info().bytes();
    }

    @Test
    void shouldCountOnlyLiveRecordsAndReclaimTheRest() {
        PeerProcess peer = clusters.of(1, directory, "--quota-backend-bytes=" + QUOTA)
                .start()
                .peer(1);
        try (CairnClient client = CairnClient.connect(peer.address().clientUrl())) {
            Log retained = client.log("retained");
            retained.retain(Log.Retention.NONE.bytes(2 << 20));
            for (int i = 0; i < 2 * QUOTA / RECORD_BYTES; i++) {
                retained.append(record());
            }

            Log kept = client.log("kept");
            long bytes = fill(kept);
            assertTrue(bytes > 0.9 * QUOTA && bytes < QUOTA, bytes + " bytes");
            Await.until("the alarm is raised", () -> !peer.client().alarms().isEmpty());
            assertEquals(
                    2,
                    client.status().peer(peer.address().clientUrl()).userData().logs());

            kept.trim(kept.info().next());
            Await.until("the alarm clears", () -> peer.client().alarms().isEmpty());
            kept.append("again");
            // The store need not shrink fully. Up to 18 MiB of dead rows may remain, because reclaiming them is not
            // worth rewriting the 2 MiB of live rows.
            Await.until("the store shrinks", () -> peer.status().getDbBytes() < 0.7 * QUOTA);
        }
    }

    @Test
    @Tag("root")
    @Tag("slow") // Covered in the push tier by ReclaimRuleTest
    void shouldAcceptWritesAgainAfterATrimOnAFullDisk() throws IOException {
        Cluster cluster = clusters.of(
                1,
                directory,
                "--raft-log-max-bytes=64MiB",
                "--disk-warn-bytes=128MiB",
                "--disk-purge-bytes=112MiB",
                "--disk-refuse-bytes=96MiB",
                "--disk-reserve-bytes=16MiB");
        PeerProcess peer = cluster.peer(1);
        try (SmallDisk disk = SmallDisk.mount(peer.data(), "400m")) {
            assumeTrue(disk != null, "NOT RUN: a small disk of its own needs root");
            cluster.start();
            try (CairnClient client = CairnClient.connect(peer.address().clientUrl())) {
                Log log = client.log("kept");
                for (int i = 0; i < 2 * QUOTA / RECORD_BYTES; i++) {
                    log.append(record());
                }
                disk.fill(80 << 20);
                Await.until("the alarm is raised", () -> !peer.client().alarms().isEmpty());

                log.trim(log.info().next() - 1);

                Await.until(
                        "the space is back", () -> Directories.bytes(peer.data().resolve("snapshots")) < QUOTA / 4);
                Await.until("the alarm clears", () -> peer.client().alarms().isEmpty());
                log.append("again");
            } finally {
                cluster.close();
            }
        }
    }
}
