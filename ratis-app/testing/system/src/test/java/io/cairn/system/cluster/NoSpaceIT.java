package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.testkit.Await;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.Directories;
import io.cairn.testkit.PeerProcess;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Without snapshots the Raft log cannot shrink, so writes are rejected before it exceeds its bound. */
@Tag("storage")
class NoSpaceIT {
    private static final long BOUND = 64L << 20;
    private static final int VALUE_BYTES = 256 << 10;
    private static final int MORE_THAN_FIT = (int) (BOUND / VALUE_BYTES);
    private static final String VALUE = "x".repeat(VALUE_BYTES);

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private PeerProcess peer;

    @Test
    @Tag("slow") // Covered in the push tier by FullRaftLogIT
    void shouldRejectWritesAtTheLogLimitUntilTheLogShrinks() throws IOException {
        peer = clusters.of(1, directory, "--raft-log-max-bytes=64MiB", "--snapshot-raft-log-bytes=16MiB")
                .start()
                .peer(1);
        peer.client().put("first", "v");
        long before = peer.client().revision();
        Path snapshots = peer.data().resolve("snapshots");
        Path aside = directory.resolve("snapshots-aside");
        Files.move(snapshots, aside);
        Files.createFile(snapshots);

        int written = writeUntilRefused();
        long bytes = Directories.bytes(peer.data().resolve("raft"));
        assertTrue(bytes <= BOUND, () -> "the log took " + bytes + " of " + BOUND + " bytes");
        assertTrue(bytes >= BOUND / 2, () -> "refused with only " + bytes + " bytes of log");
        assertEquals("v", peer.client().get("first").getValue().toStringUtf8(), "reads go on");
        assertEquals(before + written, peer.client().revision(), "what was refused was not done");

        Files.delete(snapshots);
        Files.move(aside, snapshots);
        for (int i = 0; i < MORE_THAN_FIT; i++) {
            String key = "again" + i;
            // The log is near its bound, so a writer that outpaces the next snapshot waits for it. Writes may be
            // rejected until the first snapshot is taken.
            Await.until(
                    "writes are accepted again",
                    () -> peer.client().put(key, VALUE).hasHeader());
        }
        assertTrue(Directories.bytes(peer.data().resolve("raft")) <= BOUND);
    }

    private int writeUntilRefused() {
        for (int i = 0; i < MORE_THAN_FIT; i++) {
            try {
                peer.client().put("k" + i, VALUE);
            } catch (StatusRuntimeException refused) {
                assertEquals(Status.Code.RESOURCE_EXHAUSTED, refused.getStatus().getCode());
                assertEquals(
                        "etcdserver: mvcc: database space exceeded",
                        refused.getStatus().getDescription());
                return i;
            }
        }
        throw new AssertionError("more was taken than the log may hold");
    }
}
