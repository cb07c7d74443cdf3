package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.PeerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** The leader dies while clients write through the followers: writes succeed late, with no errors or duplicates. */
class FailoverIT {
    /**
     * The time limit for a write. Cairn guarantees seven seconds, and the rest is a margin for slow hosts. The test
     * prints the actual time.
     */
    private static final Duration WRITE_MAX = Duration.ofSeconds(30);

    @RegisterExtension
    static final Clusters CLUSTERS = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    static Path directory;

    private static Cluster cluster;

    @BeforeAll
    static void bootstrap() {
        cluster = CLUSTERS.of(3, directory).start();
    }

    @Test
    void shouldApplyEveryWriteOnceWhenTheLeaderIsKilled() {
        PeerProcess leader = cluster.awaitLeader();
        List<PeerProcess> survivors = cluster.others(leader);
        long before = survivors.get(0).client().revision();

        Writers writers = Writers.start(8, survivors);
        try (writers) {
            writers.awaitMore(200);
            leader.kill();
            writers.awaitMore(200);
        }
        System.out.println("FailoverIT: the slowest write through a survivor took "
                + writers.slowest().toMillis() + " ms");
        writers.assertNoneFailed();
        assertTrue(writers.slowest().compareTo(WRITE_MAX) <= 0, "slowest write: " + writers.slowest());
        writers.assertExactlyOnce(survivors.get(0).client(), before);

        leader.start();
        leader.awaitReady();
        cluster.assertSameState();
    }

    @Test
    void shouldLoseNothingThatTheKilledLeaderAcknowledged() {
        PeerProcess leader = cluster.awaitLeader();
        long before = leader.client().revision();

        Writers writers = Writers.start(4, cluster.peers());
        try (writers) {
            writers.awaitMore(200);
            leader.kill();
            writers.awaitMore(100);
            leader.start();
            leader.awaitReady();
            writers.awaitMore(100);
        }
        writers.assertExactlyOnce(leader.client(), before);
        cluster.assertSameState();
    }
}
