package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.admin.Transfer;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.PeerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A peer that has fallen behind the start of the log receives a slow snapshot transfer. */
@Tag("slow")
@Tag("storage")
class TransferIT {
    private static final Duration CATCH_UP_TIMEOUT = Duration.ofMinutes(10);
    private static final String[] FLAGS = {
        "--raft-log-max-bytes=128MiB", "--snapshot-raft-log-bytes=8MiB", "--transfer-max-rate=4MiB"
    };

    /** An incompressible value, so that RocksDB's tables are as large as the data that was written. */
    private static final String BALLAST = ballast();

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private static String ballast() {
        byte[] bytes = new byte[24 << 10];
        new Random(4).nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    /** Writes until the log is purged past the absent peer and a table holds tens of megabytes. */
    private static void writeUntilPurged(List<PeerProcess> live) {
        try (Writers writers = Writers.start(2, BALLAST, live)) {
            writers.awaitMore(1200, CATCH_UP_TIMEOUT);
            Await.until(
                    "the logs of the others begin later",
                    () -> live.stream().allMatch(p -> p.status().getRaftLogStartIndex() > 100));
            writers.assertNoneFailed();
        }
    }

    private static void awaitTransfer(PeerProcess receiver, int percent) {
        Await.until(
                receiver.name() + " receives " + percent + " %",
                () -> receiver.status().getTransfersList().stream()
                        .anyMatch(t -> !t.getSending() && 100 * t.getBytes() >= percent * t.getTotalBytes()));
    }

    /** Returns the sender. */
    private static PeerProcess assertBothEndsReport(Cluster cluster, PeerProcess receiver) {
        assertEquals(1, receiver.status().getTransfersCount());
        Transfer received = receiver.status().getTransfers(0);
        PeerProcess sender = cluster.peers().stream()
                .filter(p -> p.name().equals(received.getPeerName()))
                .findFirst()
                .orElseThrow();
        assertEquals(sender.status().getId(), received.getPeerId());
        assertEquals(1, sender.status().getTransfersCount());
        Transfer sent = sender.status().getTransfers(0);
        assertTrue(sent.getSending(), sent::toString);
        assertEquals(receiver.status().getId(), sent.getPeerId());
        assertEquals(sent.getTotalBytes(), received.getTotalBytes());
        assertTrue(received.getBytesPerSecond() > 0 && received.getBytesPerSecond() < 8 << 20, received::toString);
        assertTrue(received.getEtaMs() > 0, received::toString);
        return sender;
    }

    private static void awaitCaughtUp(PeerProcess behind) {
        Await.until(
                () -> "it catches up\n" + behind.tail(),
                CATCH_UP_TIMEOUT,
                () -> behind.status().getReady());
    }

    /** Whether a leader logged that another peer is sending to the receiver. */
    private static boolean receivedFromFollower(Cluster cluster, PeerProcess receiver) {
        String agreed = "which " + receiver.name() + " is receiving from ";
        return cluster.peers().stream().anyMatch(p -> p.logged().contains(agreed));
    }

    @Test
    void shouldCompleteATransferWhenTheSenderOrTheLeaderDies() {
        Cluster cluster = clusters.of(3, directory, FLAGS).start();
        PeerProcess leader = cluster.awaitLeader();
        PeerProcess behind = cluster.others(leader).get(0);
        List<PeerProcess> live = cluster.others(behind);
        behind.kill();
        writeUntilPurged(live);
        behind.start();
        awaitTransfer(behind, 10);
        AtomicReference<PeerProcess> first = new AtomicReference<>();
        Await.passes(() -> first.set(assertBothEndsReport(cluster, behind)));
        first.get().kill();

        PeerProcess next = cluster.others(first.get(), behind).get(0);
        awaitCaughtUp(behind);
        Await.until("the other peer sent the snapshot", () -> behind.logged().contains("from " + next.name() + ":"));
        cluster.start();
        cluster.assertSameState();

        // An attempt may coincide with a leader change, in which case the leader sends the snapshot.
        for (int attempt = 0; attempt < 3 && !receivedFromFollower(cluster, behind); attempt++) {
            behind.kill();
            behind.wipe();
            behind.start();
            awaitCaughtUp(behind);
        }
        assertTrue(receivedFromFollower(cluster, behind), "no leader kept its log for a follower's snapshot");
        cluster.assertSameState();

        // The peer must also catch up if the leader, which retains the entries after the snapshot, dies during the
        // transfer.
        behind.kill();
        behind.wipe();
        behind.start();
        Await.until(
                () -> "a transfer is under way, or over\n" + behind.tail(),
                CATCH_UP_TIMEOUT,
                () -> behind.status().getReady()
                        || !behind.status().getTransfersList().isEmpty());
        cluster.awaitLeader().kill();
        cluster.start();
        awaitCaughtUp(behind);
        cluster.assertSameState();
    }
}
