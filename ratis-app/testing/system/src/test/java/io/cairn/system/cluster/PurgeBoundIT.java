package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.admin.CreateSnapshotRequest;
import io.cairn.api.admin.CreateSnapshotResponse;
import io.cairn.api.admin.ExplainRaftLogRequest;
import io.cairn.api.admin.ExplainRaftLogResponse;
import io.cairn.api.admin.ListSnapshotsRequest;
import io.cairn.api.admin.PeerStatusRequest;
import io.cairn.api.admin.Snapshot;
import io.cairn.common.DurableFiles;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.PeerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The log on disk stays within its bound under any load, even while a peer that needs the entries is down. */
@Tag("slow")
@Tag("storage")
class PurgeBoundIT {
    private static final long BOUND = 64L << 20;
    private static final int VALUE_BYTES = 64 << 10;
    private static final int WRITES = (int) (3 * BOUND / VALUE_BYTES) + 1;
    private static final Duration WRITTEN_TIMEOUT = Duration.ofMinutes(10);

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void shouldKeepTheLogUnderItsBoundWhileAPeerIsDown() {
        Cluster cluster = clusters.of(3, directory, "--raft-log-max-bytes=64MiB", "--snapshot-raft-log-bytes=16MiB")
                .start();
        PeerProcess leader = cluster.awaitLeader();
        PeerProcess absent = cluster.others(leader).get(0);
        List<PeerProcess> live = cluster.others(absent);
        long before = leader.client().revision();
        absent.kill();

        DirectorySizeSampler log = DirectorySizeSampler.start(
                live.stream().map(p -> p.data().resolve("raft")).toList());
        Writers writers = Writers.start(4, "x".repeat(VALUE_BYTES), live);
        try (log) {
            try (writers) {
                writers.awaitMore(WRITES, WRITTEN_TIMEOUT);
            }
        }
        assertTrue(log.highest() <= BOUND, () -> "the log took " + log.highest() + " of " + BOUND + " bytes");
        assertTrue(log.polls() > 100, () -> "sampled only " + log.polls() + " times");
        writers.assertNoneFailed(); // the bound must not cause a write to fail

        absent.start();
        absent.awaitReady();
        cluster.assertSameState();
        Await.until("it came back through a snapshot", () -> absent.logged().contains("installed the snapshot"));
        writers.assertExactlyOnce(absent.client(), before);
        assertSnapshotsMakeSense(leader);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepTheLogOfAPeerWhoseSnapshotsFailUnderItsBound(boolean leads) throws IOException {
        Cluster cluster = clusters.of(3, directory, "--raft-log-max-bytes=64MiB", "--snapshot-raft-log-bytes=16MiB")
                .start();
        PeerProcess leader = cluster.awaitLeader();
        PeerProcess failing = leads ? leader : cluster.others(leader).get(0);
        Path snapshots = failing.data().resolve("snapshots");
        DurableFiles.delete(snapshots);
        Files.createFile(snapshots);

        DirectorySizeSampler log =
                DirectorySizeSampler.start(List.of(failing.data().resolve("raft")));
        try (log;
                Writers writers = Writers.start(4, "x".repeat(VALUE_BYTES), cluster.others(failing))) {
            writers.awaitMore(WRITES / 2, WRITTEN_TIMEOUT);
        }

        assertTrue(log.highest() <= BOUND, () -> "the log took " + log.highest() + " of " + BOUND + " bytes");
        assertTrue(findings(failing).contains("snapshots_failing"), () -> findings(failing));
        Files.delete(snapshots);
        Await.until("it takes snapshots again", () -> !findings(failing).contains("snapshots_failing"));
        failing.awaitReady();
        cluster.assertSameState();
    }

    private static String findings(PeerProcess peer) {
        return peer.client()
                .admin()
                .status(PeerStatusRequest.getDefaultInstance())
                .getFindingsList()
                .toString();
    }

    private static void assertSnapshotsMakeSense(PeerProcess peer) {
        CreateSnapshotResponse created =
                peer.client().admin().createSnapshot(CreateSnapshotRequest.getDefaultInstance());
        Snapshot snapshot = created.getSnapshot();
        assertEquals(peer.client().revision(), snapshot.getRevision(), "of an idle cluster");
        assertTrue(snapshot.getBytes() > 0 && created.getTookMicros() > 0, created::toString);
        assertTrue(
                created.getRaftLogAfter().getBytes()
                        <= created.getRaftLogBefore().getBytes(),
                created::toString);
        assertTrue(
                created.getRaftLogAfter().getFirstIndex()
                        >= created.getRaftLogBefore().getFirstIndex(),
                created::toString);

        List<Snapshot> listed = peer.client()
                .admin()
                .listSnapshots(ListSnapshotsRequest.getDefaultInstance())
                .getSnapshotsList();
        assertEquals(snapshot, listed.get(0), "the newest comes first");
        assertTrue(listed.size() >= 2, listed::toString);

        ExplainRaftLogResponse explained =
                peer.client().admin().explainRaftLog(ExplainRaftLogRequest.getDefaultInstance());
        assertEquals(BOUND, explained.getMaxBytes());
        assertFalse(explained.getPartsList().isEmpty());
        assertEquals("open", explained.getParts(explained.getPartsCount() - 1).getHeldBy(), explained::toString);
        assertTrue(explained.getPartsList().stream().noneMatch(p -> p.getWhy().isEmpty()), explained::toString);
    }
}
