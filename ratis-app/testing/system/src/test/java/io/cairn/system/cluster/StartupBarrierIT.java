package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.etcd.RangeResponse;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.EtcdClient;
import io.cairn.testkit.PeerProcess;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a peer's first response is not stale, even if a client sends requests while the peer is starting. */
@Tag("slow")
class StartupBarrierIT {
    private static final int MISSED = 200;

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    @Test
    void shouldNotServeStateOlderThanWhatWasAcknowledgedBeforeItStarted() {
        Cluster cluster = clusters.of(3, directory).start();
        PeerProcess leader = cluster.awaitLeader();
        PeerProcess restarted = cluster.others(leader).get(0);
        leader.client().put("k", "first");
        restarted.kill();
        assertFirstResponseIsCurrent(restarted, leader);
        restarted.kill();
        restarted.wipe();
        assertFirstResponseIsCurrent(restarted, leader);
    }

    private static void assertFirstResponseIsCurrent(PeerProcess restarted, PeerProcess leader) {
        for (int i = 0; i < MISSED; i++) {
            leader.client().put("k", "missed");
        }
        long acknowledged = leader.client().revision();
        restarted.start();
        RangeResponse first = Await.response(
                restarted.name() + " responds", () -> restarted.client().kv().range(EtcdClient.range("k", true)));
        assertEquals(1, first.getCount(), "keys in the first response");
        long revision = first.getHeader().getRevision();
        assertTrue(revision >= acknowledged, "first response is of " + revision + ", acknowledged: " + acknowledged);
    }
}
