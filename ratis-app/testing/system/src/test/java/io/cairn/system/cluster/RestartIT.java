package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.admin.ListSnapshotsRequest;
import io.cairn.api.error.ApiError;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.PeerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Peers are killed or stopped cleanly, then restarted. */
@Tag("slow")
class RestartIT {
    /**
     * The followers' election timeout. It is long, so that a slow host cannot be mistaken for a leader that exited
     * without a leadership transfer.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /**
     * The number of writes that proves that there is a new leader. It exceeds the number of writers, each of which may
     * still count one write that the old leader acknowledged.
     */
    private static final int WRITERS_AND_SOME = 20;

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void shouldLoseNothingWhenAllAreKilledWhileTheyWrite() {
        Cluster cluster = clusters.of(3, directory).start();
        cluster.awaitLeader();
        long before = cluster.peer(1).client().revision();

        Writers writers = Writers.start(4, cluster.peers());
        try (writers) {
            writers.awaitMore(500);
            cluster.peers().forEach(PeerProcess::kill);
        }
        cluster.start().awaitLeader();
        writers.assertExactlyOnce(cluster.peer(1).client(), before);
        cluster.assertSameState();
    }

    /** Without the transfer, the followers would wait a long time before starting an election. */
    @Test
    void shouldTransferLeadershipOnSigterm() {
        Cluster cluster = clusters.of(3, directory).start();
        for (PeerProcess patient : cluster.others(cluster.awaitLeader())) {
            patient.kill();
            patient.start("--election-timeout=" + TIMEOUT.toSeconds() + "s");
            patient.awaitReady();
        }
        PeerProcess leader = cluster.awaitLeader();
        List<PeerProcess> others = cluster.others(leader);
        long before = leader.client().revision();

        Writers writers = Writers.start(4, others);
        try (writers) {
            writers.awaitMore(100);
            leader.terminate();
            assertEquals(0, leader.exitCode(Await.LONG), "exit code after SIGTERM");
            long gone = System.nanoTime();
            writers.awaitMore(WRITERS_AND_SOME);
            Duration gap = Duration.ofNanos(System.nanoTime() - gone);
            System.out.println("RestartIT: writes went on " + gap.toMillis() + " ms after the leader was gone");
            assertTrue(gap.compareTo(TIMEOUT) < 0, "no leader for " + gap);
            writers.awaitMore(100);
        }
        writers.assertNoneFailed();
        writers.assertExactlyOnce(others.get(0).client(), before);
        Cluster.assertSameState(others);
    }

    /** The followers are not notified, but the OS closes a killed process's connections and port. */
    @Test
    @Tag("slow") // Covered in the push tier by LeaderExitDetectorIT
    void shouldNotWaitForAnElectionTimeoutWhenTheLeaderIsKilled() {
        Duration timeout = Duration.ofSeconds(10);
        Cluster cluster = clusters.of(3, directory, "--election-timeout=" + timeout.toSeconds() + "s")
                .start();
        PeerProcess leader = cluster.awaitLeader();
        List<PeerProcess> others = cluster.others(leader);
        long before = leader.client().revision();

        Writers writers = Writers.start(4, others);
        try (writers) {
            writers.awaitMore(100);
            leader.kill();
            long gone = System.nanoTime();
            writers.awaitMore(WRITERS_AND_SOME);
            Duration gap = Duration.ofNanos(System.nanoTime() - gone);
            System.out.println("RestartIT: writes went on " + gap.toMillis() + " ms after the leader was killed");
            assertTrue(gap.compareTo(timeout) < 0, "no leader for " + gap);
        }
        writers.assertExactlyOnce(others.get(0).client(), before);
        Cluster.assertSameState(others);
    }

    /** Clients find the port closed and fail over; the leader responds to every request it accepted. */
    @Test
    void shouldCompleteAcceptedWritesWhileTheLeaderStops() {
        Cluster cluster = clusters.of(3, directory).start();
        PeerProcess leader = cluster.awaitLeader();
        List<PeerProcess> others = cluster.others(leader);
        long before = leader.client().revision();

        Writers writers = Writers.start(8, List.of(leader));
        try (writers) {
            writers.awaitMore(200);
            leader.terminate();
            assertEquals(0, leader.exitCode(Await.LONG), "exit code after SIGTERM");
        }
        List<String> messages = writers.errors().stream()
                .filter(e -> e.contains("etcdserver") || e.contains(ApiError.STOPPED.text()))
                .toList();
        assertEquals(List.of(), messages, "errors returned by the stopping peer");
        writers.assertExactlyOnce(others.get(0).client(), before);
        assertEquals(
                writers.acknowledged() + before,
                others.get(0).client().revision(),
                "writes applied without a response");
    }

    @Test
    void shouldTakeASnapshotAtACleanStop() {
        Cluster cluster = clusters.of(3, directory).start();
        PeerProcess follower = cluster.others(cluster.awaitLeader()).get(0);
        for (int i = 0; i < 50; i++) {
            follower.client().put("k" + i, "v");
        }
        assertEquals(0, snapshotIndex(follower), "no snapshot was due yet");
        long applied = follower.status().getApplied();

        follower.terminate();
        assertEquals(0, follower.exitCode(Await.LONG), "exit code after SIGTERM");
        follower.start();
        follower.awaitReady();

        long snapshot = snapshotIndex(follower);
        assertTrue(snapshot >= applied, "applied " + applied + " before the stop, replays from " + snapshot);
        cluster.assertSameState();
    }

    /** Index of the newest snapshot, or 0 if there is none. */
    private static long snapshotIndex(PeerProcess peer) {
        return peer
                .client()
                .admin()
                .listSnapshots(ListSnapshotsRequest.getDefaultInstance())
                .getSnapshotsList()
                .stream()
                .mapToLong(s -> s.getIndex())
                .max()
                .orElse(0);
    }
}
