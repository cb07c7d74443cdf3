package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.chaos.fault.CrashTrigger;
import io.cairn.client.CairnClient;
import io.cairn.client.Log;
import io.cairn.client.LogRecord;
import io.cairn.client.Start;
import io.cairn.common.Bytes;
import io.cairn.store.model.CrashPoint;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.LossyDisk;
import io.cairn.testkit.LossyDisks;
import io.cairn.testkit.PeerProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Simulates power loss: each peer has its own disk that drops unsynced data. Runs are randomized;
 * {@code -Dcairn.crash.seed=} repeats one.
 */
@Tag("root")
@Tag("slow")
@Tag("storage")
class PowerLossIT {
    /**
     * The number of power cuts. Each is slow, because the clients wait for the dead peers until they time out. Raise
     * the number for manual runs.
     */
    private static final int ROUNDS = Integer.getInteger("cairn.powerloss.rounds", 1);

    private static final Duration WRITTEN_TIMEOUT = Duration.ofMinutes(4);
    private static final int FAULT = 3;

    /** The size of a record that the store writes to a blob file. */
    private static final int BULK_RECORD_BYTES = 256 << 10;

    /** These disks are slow on a busy host, which must not trigger an election. */
    private static final String LONG_ELECTION_TIMEOUT = "--election-timeout=2s";

    /** The disks are too small for the default thresholds at which a peer rejects writes, so these flags lower them. */
    private static final String[] FLAGS = {
        LONG_ELECTION_TIMEOUT,
        "--snapshot-raft-log-bytes=1MiB",
        "--disk-warn-bytes=0",
        "--disk-purge-bytes=0",
        "--disk-refuse-bytes=0",
        "--disk-reserve-bytes=0"
    };

    /** Padding for large values, which makes the peers roll Raft log segments and take snapshots constantly. */
    private static final String BALLAST = "x".repeat(64 << 10);

    @RegisterExtension
    @Order(1)
    final LossyDisks disks = new LossyDisks();

    @RegisterExtension
    @Order(2)
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private final long seed = Long.getLong("cairn.crash.seed", System.nanoTime());
    private final Random random = new Random(seed);
    private final Map<PeerProcess, LossyDisk> diskOf = new HashMap<>();

    private Cluster cluster() {
        System.out.println("power loss of seed " + seed);
        Cluster cluster = clusters.of(3, directory, FLAGS);
        cluster.peers().forEach(p -> diskOf.put(p, disks.of(p)));
        return cluster.start();
    }

    /** Tests {@link LossyDisk} itself, which must lose unsynced data. */
    @Test
    void shouldLoseWhatWasNotSynced() throws IOException {
        LossyDisk disk = disks.on(directory.resolve("disk"));
        Path kept = Files.writeString(disk.directory().resolve("kept"), "all of it");
        disk.sync();
        Path lost = Files.writeString(disk.directory().resolve("lost"), "none of it");
        try (FileChannel open = FileChannel.open(kept, StandardOpenOption.WRITE)) {
            disk.cut();
            assertThrows(IOException.class, () -> open.force(true));
        }
        disk.powerOn();
        assertEquals("all of it", Files.readString(kept));
        assertFalse(Files.exists(lost));
    }

    @Test
    void shouldKeepWhatWasAcknowledgedWhenAllLosePowerConcurrently() {
        Cluster cluster = cluster();
        cluster.awaitLeader();
        List<Writers> all = new ArrayList<>();
        for (int round = 0; round < ROUNDS; round++) {
            Writers small = Writers.start(2, cluster.peers());
            Writers large = Writers.start(1, BALLAST, cluster.peers());
            all.addAll(List.of(small, large));
            try (small;
                    large) {
                small.awaitMore(100 + random.nextInt(200), WRITTEN_TIMEOUT);
                large.awaitMore(10 + random.nextInt(50), WRITTEN_TIMEOUT);
                disks.cut();
                cluster.peers().forEach(PeerProcess::kill);
            }
            disks.powerOn();
            cluster.start().awaitLeader();
            all.forEach(w -> w.assertKept(cluster.peer(1).client()));
            cluster.assertSameState();
        }
    }

    @Test
    void shouldKeepTheBlobFilesOfASnapshot() throws IOException {
        Cluster cluster = cluster();
        PeerProcess leader = cluster.awaitLeader();
        List<Bytes> acknowledged = new ArrayList<>();
        try (CairnClient client = CairnClient.connect(leader.address().clientUrl())) {
            for (int left = 12 + random.nextInt(12); left > 0; left--) {
                byte[] record = new byte[BULK_RECORD_BYTES];
                random.nextBytes(record);
                if (acknowledged.size() == 6) {
                    // The further records go to a column family that is created now.
                    client.log("bulk").retain(Log.Retention.NONE.age(Duration.ofDays(1)));
                }
                client.log("bulk").append(Bytes.unsafeWrap(record));
                acknowledged.add(Bytes.unsafeWrap(record));
            }
            for (PeerProcess peer : cluster.peers()) {
                Await.until(
                        peer.name() + " has a snapshot with a blob file",
                        () -> hasBlobFile(peer.data().resolve("snapshots")));
            }
            disks.cut();
            cluster.peers().forEach(PeerProcess::kill);
        }
        disks.powerOn();
        cluster.start().awaitLeader();
        for (PeerProcess peer : cluster.peers()) {
            try (CairnClient client = CairnClient.connect(peer.address().clientUrl())) {
                assertEquals(
                        acknowledged,
                        client.log("bulk")
                                .read(Start.OLDEST)
                                .map(LogRecord::value)
                                .toList(),
                        peer.name());
            }
            assertFalse(Files.exists(peer.data().resolve("evidence")), peer.name() + " had to repair its store");
        }
        cluster.assertSameState();
    }

    private static boolean hasBlobFile(Path directory) {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.anyMatch(file -> file.toString().endsWith(".blob"));
        } catch (IOException | UncheckedIOException deletedMeanwhile) {
            return false;
        }
    }

    /** The leader exits on its own and reports the reason once, and another peer takes over. */
    @Test
    void shouldStopALeaderWhoseDiskFails() {
        Cluster cluster = cluster();
        PeerProcess leader = cluster.awaitLeader();
        List<PeerProcess> others = cluster.others(leader);
        Writers writers = Writers.start(2, cluster.peers());
        try (writers) {
            writers.awaitMore(50, WRITTEN_TIMEOUT);
            diskOf.get(leader).cut();
            assertEquals(FAULT, leader.exitCode(Await.LONG), leader::tail);
            cluster.awaitLeader(others.toArray(PeerProcess[]::new));
            writers.awaitMore(100, WRITTEN_TIMEOUT);
        }
        List<String> messages =
                leader.errors().lines().filter(l -> !l.startsWith("WARNING: ")).toList();
        assertEquals(1, messages.size(), leader::errors);
        assertTrue(messages.get(0).startsWith("cairn: stopped: "), messages::toString);
        diskOf.get(leader).powerOn();
        cluster.start();
        writers.assertKept(leader.client());
        cluster.assertSameState();
    }

    /** Power is lost together with the process at the crash point, so anything not yet fsynced is gone. */
    @Test
    void shouldRecoverFromPowerLossAtAnyCrashPoint() {
        Cluster cluster = cluster();
        List<CrashPoint> others = Arrays.stream(CrashPoint.values())
                .filter(p -> CrashTrigger.of(p) != CrashTrigger.BOOTSTRAP && CrashTrigger.of(p) != CrashTrigger.RESTORE)
                .toList();
        String named = System.getProperty("cairn.crash.points", "");
        List<CrashPoint> points = named.isEmpty()
                ? List.of(
                        CrashPoint.INSTALL_CONTINUES,
                        CrashPoint.PURGED,
                        CrashPoint.RETIRE_PRUNED,
                        CrashPoint.SNAPSHOT_RELINKED,
                        others.get(random.nextInt(others.size())))
                : named.equals("all")
                        ? others
                        : Arrays.stream(named.split(","))
                                .map(CrashPoint::valueOf)
                                .toList();
        for (CrashPoint point : points) {
            System.out.println("power loss at " + point);
            CrashRun.Crashed crashed = new CrashRun(cluster, point, random).run();
            LossyDisk disk = diskOf.get(crashed.victim());
            disk.cut();
            disk.powerOn();
            crashed.assertNothingLost(cluster);
        }
    }
}
