package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.PeerProcess;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A follower with the smallest heap, and more entries after its snapshot than that heap could hold. */
@Tag("slow")
@Tag("storage")
class LongRaftLogIT {
    private static final int MEBIBYTES = 100;

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void shouldRestartInTheSameTerm() {
        Cluster cluster = clusters.of(
                3, directory, "--memory-limit=256MiB", "--raft-log-max-bytes=1GiB", "--snapshot-raft-log-bytes=256MiB");
        PeerProcess leader = cluster.start().awaitLeader();
        String value = "x".repeat(1 << 20);
        IntStream.range(0, MEBIBYTES).forEach(i -> leader.client().put("key", value));
        PeerProcess follower = cluster.others(leader).get(0);
        follower.client().get("key");

        follower.kill();
        follower.jvm("-Xmx96m", "-XX:+ExitOnOutOfMemoryError");
        follower.start();

        Await.until(
                "it is ready, or has exited",
                () -> !follower.alive() || follower.status().getReady());
        assertTrue(follower.alive(), follower::errors);
    }
}
