package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.fail;

import io.cairn.testkit.Await;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A log that reached its bound because no snapshot could be finished. */
class FullRaftLogIT {
    private static final int BOUND_MIB = 64;
    private static final String MIB = "x".repeat(1 << 20);

    @TempDir
    Path directory;

    private LocalPeer peer;

    @BeforeEach
    void start() throws Exception {
        peer = LocalPeer.initialMembers(
                        1, directory, "--raft-log-max-bytes=" + BOUND_MIB + "MiB", "--snapshot-raft-log-bytes=8MiB")
                .get(0);
    }

    @AfterEach
    void stop() {
        peer.close();
    }

    /** Writes until a no-space error. On a stalled host a write may time out first. */
    private void fill() {
        for (int i = 0; i < 2 * BOUND_MIB; i++) {
            try {
                peer.client().put("k" + i, MIB);
            } catch (StatusRuntimeException refused) {
                if (refused.getStatus().getCode() == Status.Code.RESOURCE_EXHAUSTED) {
                    assertNoSpace(refused);
                    return;
                }
            }
        }
        fail("the log took " + peer.status().getRaftLogBytes() + " bytes");
    }

    private static void assertNoSpace(StatusRuntimeException refused) {
        assertEquals(Status.Code.RESOURCE_EXHAUSTED, refused.getStatus().getCode(), refused::toString);
        assertEquals(
                "etcdserver: mvcc: database space exceeded", refused.getStatus().getDescription());
    }

    @Test
    void shouldRejectWritesUntilASnapshotPurgesTheLog() throws Exception {
        Path snapshots = peer.data().resolve("snapshots");
        Path away = directory.resolve("away");
        Files.move(snapshots, away);
        Files.createFile(snapshots);
        fill();
        assertNoSpace(
                assertThrows(StatusRuntimeException.class, () -> peer.client().put("refused", "v")));
        long bytes = peer.status().getRaftLogBytes();
        Await.until("reads go on", () -> peer.client().get("k0") != null);

        Files.delete(snapshots);
        Await.until("writes are accepted again", () -> {
            peer.client().put("taken", "v");
            return true;
        });
        Await.until("what was refused was not sent", () -> peer.client().get("refused") == null);
        Await.until(
                () -> "the log got shorter: " + peer.status(),
                Await.LONG,
                () -> peer.status().getSnapshotIndex() > 0 && peer.status().getRaftLogBytes() < bytes);
        assertEquals(List.of(), peer.stops());
    }
}
