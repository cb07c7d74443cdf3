package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cairn.api.admin.Role;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.NetworkNamespaces;
import io.cairn.testkit.PeerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The network between peers is partitioned while all peers and clients keep running. */
@Tag("root")
class PartitionIT {
    /** Longer than usual, so the old leader may still believe it leads after the others have elected a new one. */
    private static final Duration ELECTION_TIMEOUT = Duration.ofSeconds(2);

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    @Tag("slow")
    void shouldKeepServingWithTheMajorityWhenTheLeaderIsIsolated() {
        assumeTrue(NetworkNamespaces.isSupported(), "NOT RUN: making networks needs root and the command ip");
        try (NetworkNamespaces networks = new NetworkNamespaces(3)) {
            cutOffTheLeader(networks);
        }
    }

    private void cutOffTheLeader(NetworkNamespaces networks) {
        Cluster cluster = clusters.of(
                networks.addresses(), directory, "--election-timeout=" + ELECTION_TIMEOUT.toSeconds() + "s");
        try (cluster) {
            cluster.start();
            PeerProcess old = cluster.awaitLeader();
            List<PeerProcess> majority = cluster.others(old);
            int number = cluster.peers().indexOf(old) + 1;
            old.client().put("k", "old");
            long before = old.client().revision();

            Writers writers = Writers.start(2, cluster.peers());
            try (writers) {
                writers.awaitMore(100);
                networks.isolate(number);
                PeerProcess next = cluster.awaitLeader(majority.toArray(PeerProcess[]::new));
                next.client().put("k", "new");
                // The old leader may still believe it leads.
                Readers readers = Readers.start(4, old, "k");
                try (readers) {
                    // The old leader receives writes continuously, which keeps Ratis' own check from detecting that it
                    // has lost its majority.
                    Await.until(old.name() + " steps down", () -> old.status().getRole() != Role.LEADER);
                    writers.awaitMore(100);
                    readers.awaitTries(8);
                    networks.rejoin(number);
                    readers.awaitResponses(50);
                }
                assertEquals(
                        List.of("new"),
                        readers.seen(),
                        "values read from the old leader, during and after the partition");
                writers.awaitMore(100);
            }
            writers.assertNoneFailedBut(List.of(old));
            writers.assertExactlyOnce(old.client(), before + 1);
            cluster.assertSameState();
        }
    }
}
