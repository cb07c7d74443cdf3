package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.LossyDisk;
import io.cairn.testkit.PeerProcess;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** One peer's disk hangs, as a remote volume can. The other peers continue, and no request waits forever. */
@Tag("root")
@Tag("slow")
@Tag("storage")
class FrozenDiskIT {
    /** The peer's request timeout plus slack for a busy host. */
    private static final Duration RESPONSE_MAX = Duration.ofSeconds(20);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @RegisterExtension
    final Clusters clusters = new Clusters();

    private static final int DISK_MEBIBYTES = 512;

    private final List<LossyDisk> disks = new ArrayList<>();
    private Cluster cluster;

    @BeforeEach
    void start() {
        assumeTrue(LossyDisk.isSupported(), "NOT RUN: disks that can be frozen need root, a loop device and mkfs.ext4");
        cluster = clusters.of(3, directory, "--disk-refuse-bytes=0", "--disk-reserve-bytes=0");
        cluster.peers().forEach(p -> disks.add(LossyDisk.on(p.data(), DISK_MEBIBYTES)));
        cluster.start();
    }

    @AfterEach
    void stop() {
        cluster.close();
        disks.forEach(LossyDisk::close);
    }

    private LossyDisk disk(PeerProcess peer) {
        return disks.get(cluster.peers().indexOf(peer));
    }

    @Test
    void shouldStepDownWhenItsDiskHangs() {
        PeerProcess leader = cluster.awaitLeader();
        List<PeerProcess> others = cluster.others(leader);
        Writers writers = Writers.start(1, others);
        try (writers) {
            writers.awaitMore(20);
            disk(leader).freeze();
            long frozen = System.nanoTime();
            try {
                cluster.awaitLeader(others.toArray(PeerProcess[]::new));
                writers.awaitMore(20);
                System.out.println("FrozenDiskIT: writes went on after "
                        + Duration.ofNanos(System.nanoTime() - frozen).toMillis() + " ms");
            } finally {
                disk(leader).thaw();
            }
            writers.awaitMore(20);
        }
        writers.assertNoneFailed();
        Await.until("it follows again", () -> leader.status().getReady());
        cluster.assertSameState();
    }

    @Test
    void shouldRespondInTimeOnAFollowerWhoseDiskHangs() {
        PeerProcess leader = cluster.awaitLeader();
        PeerProcess follower = cluster.others(leader).get(0);
        leader.client().put("k", "v");
        Await.until("it is there", () -> follower.client().get("k") != null);
        disk(follower).freeze();
        try {
            leader.client().put("k", "new");
            long requested = System.nanoTime();
            boolean accepted = acceptsPut(follower);
            Duration took = Duration.ofNanos(System.nanoTime() - requested);
            assertTrue(took.compareTo(RESPONSE_MAX) < 0, () -> "a put took " + took + ", done: " + accepted);
            assertNotNull(leader.client().get("k"), "the others do not notice");
            Await.until("no further failure is tolerated", () -> leader.status().getToleratedFailures() == 0);
            Await.until(
                    "it names the cause",
                    () -> follower.status().getFindingsList().stream()
                            .anyMatch(finding -> finding.getRule().equals("disk_stalled")));
        } finally {
            disk(follower).thaw();
        }
        Await.until("it accepts writes again", () -> acceptsPut(follower));
        assertEquals("again", leader.client().get("k").getValue().toStringUtf8());
        cluster.assertSameState();
    }

    private static boolean acceptsPut(PeerProcess peer) {
        try {
            return peer.client().put("k", "again").hasHeader();
        } catch (StatusRuntimeException tooLate) {
            return false;
        }
    }
}
