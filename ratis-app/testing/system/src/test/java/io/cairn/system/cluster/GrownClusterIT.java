package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.PeerProcess;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Tests a cluster that has grown from one peer to three. The first peer's flags still list only that peer. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("slow")
class GrownClusterIT {
    private static final int EXIT_REFUSED = 2;

    @RegisterExtension
    static final Clusters CLUSTERS = new Clusters();

    private Cluster cluster;
    private PeerProcess first;

    @BeforeAll
    void grow(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path directory) {
        cluster = CLUSTERS.of(1, directory).start();
        first = cluster.peer(1);
        first.client().put("owner", "ana");
        for (int i = 0; i < 2; i++) {
            PeerProcess joiner = cluster.joiner(directory);
            MemberRequests.whenHealthy(() -> MemberRequests.add(first, joiner, false));
            cluster.start();
        }
        awaitThreeNamedVoters();
    }

    private void awaitThreeNamedVoters() {
        for (PeerProcess peer : cluster.peers()) {
            Await.until(
                    peer.name() + " knows all members",
                    () -> peer.client().members().stream()
                                    .filter(m -> !m.getName().isEmpty() && !m.getIsLearner())
                                    .count()
                            == 3);
        }
    }

    /**
     * The election timeout also sets how long the wiped peer waits for its old cluster to contact it before it
     * bootstraps a new one. The test raises the timeout to allow for busy hosts.
     */
    @Test
    void shouldRejoinWhenTheFirstPeerLosesItsDisk() {
        first.kill();
        first.wipe();
        first.start("--election-timeout=5s");
        assertRejoins();
    }

    @Test
    void shouldStopAFirstPeerThatHasBootstrappedAnotherClusterWhileTheOthersWereDown() {
        first.kill();
        first.wipe();
        cluster.others(first).forEach(PeerProcess::pause);
        first.start();
        first.awaitReady();
        cluster.others(first).forEach(PeerProcess::resume);
        first.exitCode(Await.LONG);

        first.start();
        assertEquals(EXIT_REFUSED, first.exitCode(Await.LONG));
        Matcher advice = Pattern.compile("--initial-cluster=[^;]+").matcher(first.errors());
        assertTrue(advice.find(), first.errors());
        first.wipe();
        first.start(advice.group());
        assertRejoins();
    }

    private void assertRejoins() {
        first.awaitReady();
        assertEquals("ana", first.client().get("owner").getValue().toStringUtf8());
        awaitThreeNamedVoters();
    }
}
