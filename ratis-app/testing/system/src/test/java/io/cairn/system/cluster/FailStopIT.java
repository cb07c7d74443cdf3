package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.Directories;
import io.cairn.testkit.PeerProcess;
import io.cairn.testkit.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A peer that can no longer write its Raft log exits with a one-line message, and the other peers continue. */
@Tag("slow")
@Tag("storage")
class FailStopIT {
    private static final int FAULT = 3;

    /** Much shorter than an idle peer takes to start its next segment. */
    private static final Duration SOON = Duration.ofSeconds(60);

    /** Much longer than the second after which a peer syncs its commit index and its synced index. */
    private static final Duration IDLE = Duration.ofSeconds(5);

    /** Makes the log need a new segment soon. */
    private static final String BALLAST = "x".repeat(64 << 10);

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void shouldExitWhenTheLogDirectoryIsGone() throws IOException {
        Cluster cluster = clusters.of(3, directory).start();
        PeerProcess broken = cluster.others(cluster.awaitLeader()).get(0);
        assertOthersKeepServing(cluster, broken, () -> {
            try (Stream<Path> groups = Files.list(broken.data().resolve("raft"))) {
                Path group = groups.findFirst().orElseThrow();
                Files.move(group, directory.resolve("moved-away"));
            }
        });
    }

    /** Without writes, no new log segment is needed for a long time. */
    @Test
    void shouldExitSoonWhenItsLogIsDeletedWhileIdle() {
        Cluster cluster = clusters.of(3, directory).start();
        PeerProcess broken = cluster.others(cluster.awaitLeader()).get(0);
        // A sync that was still pending would fail after the deletion, and stop the peer with a different message.
        Await.stable("the peer is idle", IDLE, () -> broken.status().getApplied());
        Directories.delete(broken.data().resolve("raft"));
        assertEquals(FAULT, broken.exitCode(SOON), "exit code of the peer whose log is gone");
        String line = assertOneLine(broken);
        assertTrue(line.startsWith("cairn: stopped: the Raft log was deleted under the running peer: "), line);
        assertFalse(broken.logged().contains("snapshot or Raft log purge failed"), broken::tail);
        assertFalse(broken.logged().contains("final snapshot failed"), broken::tail);
        cluster.others(broken).forEach(p -> p.client().put("others go on", p.name()));
    }

    /** Disables the safeguards that normally prevent a full disk. */
    @Test
    @Tag("root")
    void shouldExitWhenTheDiskIsFull() throws IOException {
        Cluster cluster = clusters.of(3, directory, "--disk-refuse-bytes=0", "--disk-reserve-bytes=0");
        PeerProcess broken = cluster.peer(2);
        SmallDisk disk = SmallDisk.mount(broken.data(), "96m");
        assumeTrue(disk != null, "NOT RUN: a small disk of its own needs root");
        try {
            cluster.start();
            cluster.awaitLeader();
            assertOthersKeepServing(cluster, broken, () -> fill(broken.data()));
        } finally {
            cluster.close();
            disk.close();
        }
    }

    /** Writes until the disk is full. The free space is not known in advance, because the peer is writing too. */
    private static void fill(Path disk) {
        Shell.tryRun("dd if=/dev/zero bs=64k of='" + disk.resolve("full") + "'");
    }

    private interface Breaking {
        void run() throws IOException;
    }

    private static void assertOthersKeepServing(Cluster cluster, PeerProcess broken, Breaking breaking)
            throws IOException {
        List<PeerProcess> others = cluster.others(broken);
        long before = others.get(0).client().revision();
        Writers writers = Writers.start(2, BALLAST, others);
        try (writers) {
            writers.awaitMore(10);
            breaking.run();
            assertEquals(FAULT, broken.exitCode(Await.LONG), "exit code of the peer that cannot write");
            writers.awaitMore(100);
        }
        writers.assertExactlyOnce(others.get(0).client(), before);
        assertOneLine(broken);
    }

    /** Checks that stderr has only the line with the reason, and returns it. Library output belongs in the log file. */
    private static String assertOneLine(PeerProcess broken) {
        List<String> lines =
                broken.errors().lines().filter(l -> !l.startsWith("WARNING: ")).toList();
        assertEquals(1, lines.size(), () -> "one line with the reason: " + broken.errors());
        assertTrue(lines.get(0).startsWith("cairn: stopped: "), lines.get(0));
        return lines.get(0);
    }
}
