package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.admin.CreateSnapshotRequest;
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

/**
 * A snapshot is sent so slowly that continuous writes fill the log before it arrives. The snapshot is then useless,
 * because the entries after it have been purged. A second snapshot is sent with writers throttled, and that transfer
 * succeeds.
 */
@Tag("slow")
@Tag("storage")
class SlowTransferIT {
    private static final long MIB = 1 << 20;
    private static final long BOUND = 64 * MIB;
    private static final long SENT_PER_SECOND = MIB / 2;
    private static final String[] FLAGS = {
        "--raft-log-max-bytes=" + BOUND, "--snapshot-raft-log-bytes=4MiB", "--transfer-max-rate=" + SENT_PER_SECOND
    };
    private static final int VALUE_BYTES = 20 << 10;
    private static final int BALLAST_BYTES = 64 << 10;

    /** The number of steps in which the test grows the store. Each step ends with a snapshot. */
    private static final int GROWN_IN = 16;

    /**
     * The bytes that can be written before the Raft log must be purged. It begins with one 8 MiB segment, and is purged
     * when it is within three segments of its bound.
     */
    private static final long WRITTEN_UNTIL_PURGE = BOUND - 4 * (8 * MIB);

    /**
     * The snapshot is sized so that its transfer takes this many times as long as the Raft log retains an entry, at the
     * most recently measured write rate.
     */
    private static final int TIMES_TOO_SLOW = 3;

    /**
     * The minimum snapshot size. It applies even on a fast host, because the work before and after the transfer also
     * takes a few seconds.
     */
    private static final long SNAPSHOT_BYTES_MIN = 2 * MIB;

    /** More than one attempt may be needed if the writers happen to slow down sharply. */
    private static final int ATTEMPTS = 4;

    private static final Duration CATCH_UP_TIMEOUT = Duration.ofMinutes(10);
    private static final String OUTRUN = "the Raft log was purged during the previous transfer";
    private static final String SLOWED = "throttling writes: the Raft log was purged";
    private static final String AT_FULL_SPEED = "writes are no longer throttled";

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private int ballast;

    /** Grows the snapshot to this size with incompressible values, under keys that no writer uses. */
    private void growSnapshotTo(long bytes, PeerProcess peer) {
        Await.until(() -> "a snapshot has " + bytes + " bytes", CATCH_UP_TIMEOUT, () -> {
            for (long written = 0; written < bytes / GROWN_IN; written += BALLAST_BYTES) {
                peer.client().put("ballast/" + ballast, Overwriters.incompressible(ballast++, BALLAST_BYTES));
            }
            return snapshotBytes(peer) >= bytes;
        });
    }

    private static long snapshotBytes(PeerProcess peer) {
        return peer.client()
                .admin()
                .createSnapshot(CreateSnapshotRequest.getDefaultInstance())
                .getSnapshot()
                .getBytes();
    }

    /** Compares the peers while writes continue. Retries, because a read may fail on a stalled host. */
    private static void awaitSameState(Cluster cluster) {
        Await.until("the same state", () -> {
            cluster.assertSameState();
            return true;
        });
    }

    private static boolean anyLogged(List<PeerProcess> peers, String text) {
        return peers.stream().anyMatch(p -> p.logged().contains(text));
    }

    private static void awaitCaughtUp(PeerProcess behind) {
        Await.until(
                () -> "it catches up\n" + behind.tail(),
                CATCH_UP_TIMEOUT,
                () -> behind.status().getReady());
    }

    /** Repeatedly leaves the voter behind and sends it a larger snapshot, until the writers outrun the transfer. */
    private void outrun(PeerProcess behind, List<PeerProcess> live, Overwriters writers) {
        for (int attempt = 1; attempt <= ATTEMPTS && !anyLogged(live, SLOWED); attempt++) {
            behind.kill();
            writers.awaitMoreOfEach(100);
            long pace = writers.bytesPerSecond(200);
            // New data accumulates as fast as it is sent, so without throttling every transfer would be outrun.
            writers.freshBytesPerSecond(SENT_PER_SECOND, pace);
            double keptForSeconds = WRITTEN_UNTIL_PURGE / (double) pace;
            long bytes = (long) (attempt * TIMES_TOO_SLOW * keptForSeconds * SENT_PER_SECOND);
            growSnapshotTo(Math.max(SNAPSHOT_BYTES_MIN, bytes), live.get(0));
            // Take a snapshot on the other peer too. The leader's Raft log must be purged, and either peer may lead.
            snapshotBytes(live.get(1));
            behind.start();
            awaitCaughtUp(behind);
        }
        assertTrue(anyLogged(live, SLOWED), "writes were never throttled");
        Await.until("the log was purged during the transfer", () -> anyLogged(live, OUTRUN));
    }

    @Test
    void shouldCompleteASlowTransferByThrottlingWrites() {
        Cluster cluster = clusters.of(3, directory, FLAGS).start();
        PeerProcess behind = cluster.others(cluster.awaitLeader()).get(0);
        List<PeerProcess> live = cluster.others(behind);
        DirectorySizeSampler log = DirectorySizeSampler.start(
                live.stream().map(p -> p.data().resolve("raft")).toList());
        Overwriters writers = Overwriters.start(2, VALUE_BYTES, live);
        try (log;
                writers) {
            outrun(behind, live, writers);
            awaitSameState(cluster);
            Await.until(
                    "throttling has ended",
                    () -> live.stream()
                            .map(PeerProcess::logged)
                            .allMatch(l -> l.lastIndexOf(AT_FULL_SPEED) >= l.lastIndexOf(SLOWED)));
            writers.awaitMoreOfEach(10);
        }
        writers.assertKept(behind.client());
        assertTrue(log.highest() <= BOUND, () -> "the log took " + log.highest() + " of " + BOUND + " bytes");
    }
}
