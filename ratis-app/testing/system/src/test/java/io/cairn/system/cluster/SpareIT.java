package io.cairn.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.etcd.Member;
import io.cairn.consensus.directory.DirectoryReset;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.PeerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A spare replaces a voter in a cluster of real processes, and the test runs the commands from the guide. */
@Tag("slow")
class SpareIT {
    private static final int EXIT_REMOVED = 4;
    private static final int WRITERS = 2;
    private static final int WRITES = 100;
    private static final int VALUES = 40;
    private static final int VALUE_BYTES = 512 << 10;

    /** Twice the time after which a spare would begin to replace a failed voter. */
    private static final Duration NOTHING_HAPPENS_FOR = Duration.ofSeconds(12);

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private Cluster cluster;
    private PeerProcess leader;
    private PeerProcess spare;

    @BeforeEach
    void startWithASpare() throws IOException {
        cluster = clusters.of(3, directory).start();
        leader = cluster.awaitLeader();
        IntStream.range(0, VALUES)
                .forEach(i -> leader.client().put("large/" + i, Overwriters.incompressible(i, VALUE_BYTES)));
        spare = cluster.joiner(directory);
        addAsSpare(spare);
    }

    @Test
    void shouldServeClientsTakeOverTwiceAndNotifyEachReplacedVoter() throws Exception {
        PeerProcess first = cluster.others(leader, spare).get(0);
        PeerProcess second = cluster.others(leader, spare).get(1);
        assertServesOnlyWhileItIsASpare();
        long before = leader.client().revision();
        Writers writers = Writers.start(WRITERS, List.of(spare));
        try (writers) {
            writers.awaitMore(WRITES);
            assertTakeover(first, spare);
            writers.awaitMore(WRITES);
        }
        writers.assertNoneFailed();
        writers.assertExactlyOnce(leader.client(), before);

        DirectoryReset.run(first.data(), leader.status().getClusterId());
        first.flags(cluster.joinerFlags(first));
        addAsSpare(first);
        assertTakeover(second, first);

        assertEquals(VALUES, first.client().all("large/").size());
        Cluster.assertSameState(List.of(leader, spare, first));
    }

    @Test
    void shouldKeepTheMarksOfPeersThatLoseTheirDisks() throws IOException {
        PeerProcess voter = cluster.others(leader, spare).get(0);
        cairn("member", "maintenance", voter.name());
        for (PeerProcess wiped : List.of(spare, voter)) {
            long oldId = wiped.status().getId();
            wiped.kill();
            wiped.wipe();
            wiped.start();
            wiped.awaitReady();
            Await.until(
                    "its old identity is gone",
                    () -> leader.client().members().stream().noneMatch(m -> m.getID() == oldId));
        }
        assertTrue(member(voter).getMaintenance());
        assertTrue(member(spare).getSpareAfterMs() > 0);

        voter.kill();
        assertThat(cairn(1, "doctor")).contains("It is under maintenance, so no spare replaces it");
        Await.holds("the spare waits", NOTHING_HAPPENS_FOR, () -> member(spare).getIsLearner());
        cairn("member", "maintenance", voter.name(), "--off");
        awaitPromotion(spare);
    }

    private void assertServesOnlyWhileItIsASpare() throws IOException {
        cairn("member", "spare", spare.name(), "--off");
        Await.until("it has lost its mark", () -> spare.status().getSpares().getCount() == 0);
        assertThat(cairn(spare, 1, "log", "append", "orders", "pizza")).contains("not supported for learner");

        cairn("member", "spare", spare.name(), "--after=2s");
        Await.until("it serves linearizable reads", () -> spare.client().get("large/0") != null);
        cairn(spare, 0, "log", "append", "orders", "salad");
        assertThat(cairn(spare, 0, "log", "read", "orders")).contains("salad").doesNotContain("pizza");
    }

    private void assertTakeover(PeerProcess voter, PeerProcess successor) {
        voter.kill();
        awaitPromotion(successor);
        assertEquals(3, leader.client().members().size());

        voter.start();
        assertEquals(EXIT_REMOVED, voter.exitCode(Await.LONG));
        assertThat(voter.errors()).contains("replaced by a spare");
    }

    private void awaitPromotion(PeerProcess learner) {
        Await.until(learner.name() + " is a voter", () -> !member(learner).getIsLearner());
    }

    private void addAsSpare(PeerProcess peer) throws IOException {
        cairn("member", "add", peer.name(), "--peer-urls=" + peer.peerUrl(), "--spare", "--after=2s");
        peer.start();
        peer.awaitReady();
        Await.until("it is listed by its name", () -> member(peer).getIsLearner());
    }

    private Member member(PeerProcess peer) {
        return leader.client().members().stream()
                .filter(member -> member.getPeerURLsList().contains(peer.peerUrl()))
                .findFirst()
                .orElseThrow();
    }

    private void cairn(String... args) throws IOException {
        cairn(0, args);
    }

    private String cairn(int exitCode, String... args) throws IOException {
        return cairn(leader, exitCode, args);
    }

    private String cairn(PeerProcess endpoint, int exitCode, String... args) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                "--endpoints=127.0.0.1:" + endpoint.address().clientPort(),
                "--dial-timeout=1m",
                "--command-timeout=1m"));
        command.addAll(List.of(args));
        return CliProcess.run(directory, exitCode, CliProcess.command(command));
    }
}
