package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.etcd.Member;
import io.cairn.api.etcd.MemberUpdateRequest;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.PeerProcess;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Peers move to new addresses and keep their identities. */
@Tag("slow")
class AddressChangeIT {
    private static final int MORE_WRITES = 100;
    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(60);
    private static final Duration HANDOVER_DELAY = Duration.ofSeconds(5);
    private static final String HANDOVER_WARNING = "work has waited for this leader";

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private static void update(PeerProcess through, long id, String url) {
        through.client()
                .cluster()
                .memberUpdate(MemberUpdateRequest.newBuilder()
                        .setID(id)
                        .addPeerURLs(url)
                        .build());
    }

    private static List<String> urls(PeerProcess through, long id) {
        return through.client().members().stream()
                .filter(m -> m.getID() == id)
                .findFirst()
                .map(m -> List.copyOf(m.getPeerURLsList()))
                .orElseThrow();
    }

    /** Like an operator: announces the peer's new address, then restarts it there. */
    private static void move(Cluster cluster, PeerProcess through, PeerProcess moving) {
        long id = moving.status().getId();
        String url = moving.newPeerUrl();
        Await.until("the others know where " + moving.name() + " will be", () -> {
            update(through, id, url);
            return true;
        });
        moving.terminate();
        assertEquals(0, moving.exitCode(EXIT_TIMEOUT));
        moving.flags(cluster.joinerFlags(moving));
        moving.start();
        moving.awaitReady();
        assertEquals(id, moving.status().getId(), "member id");
        Await.until("it is listed at its new URL", () -> urls(through, id).equals(List.of(url)));
    }

    @Test
    void shouldMoveEveryPeerOneAfterAnotherWithoutAFailedWrite() {
        Cluster cluster = clusters.of(3, directory).start();
        PeerProcess leader = cluster.awaitLeader();
        List<PeerProcess> followers = cluster.others(leader);
        long before = leader.client().revision();

        Writers writers = Writers.start(2, List.of(followers.get(0)));
        try (writers) {
            move(cluster, leader, followers.get(1));
            writers.awaitMore(MORE_WRITES);
            move(cluster, followers.get(0), leader);
            writers.awaitMore(MORE_WRITES);
        }
        assertEquals(List.of(), writers.errors(), "no write fails");
        writers.assertExactlyOnce(followers.get(0).client(), before);
        // A client with all endpoints may send the update to the peer that is being moved.
        move(cluster, followers.get(0), followers.get(0));
        Cluster.assertSameState(cluster.peers());

        cluster.peers().forEach(PeerProcess::kill);
        cluster.start();
        cluster.awaitLeader().client().put("k", "written after the move");
        Cluster.assertSameState(cluster.peers());
    }

    @Test
    void shouldServeClientsAfterAPeerThatMovedUnannouncedWasElected() {
        Cluster cluster = clusters.of(3, directory).start();
        cluster.awaitLeader().client().put("before", "1");
        Cluster.assertSameState(cluster.peers());
        PeerProcess moved = cluster.awaitLeader();
        long id = moved.status().getId();
        List<PeerProcess> others = cluster.others(moved);
        others.forEach(PeerProcess::kill);
        moved.kill();

        String url = moved.newPeerUrl();
        moved.flags(cluster.joinerFlags(moved));
        moved.start();
        Await.response("its status", moved::status);
        // Make the moved peer win the election.
        others.forEach(peer -> peer.start("--election-timeout=10000"));

        others.forEach(PeerProcess::awaitReady);
        assertTrue(moved.logged().contains(HANDOVER_WARNING), moved::tail);
        others.forEach(peer -> peer.client().put(peer.name(), "1"));
        update(others.get(0), id, url);
        moved.awaitReady();
        Cluster.assertSameState(cluster.peers());
    }

    @Test
    void shouldNotHandOverWhileTheFollowersCanCallTheLeader() {
        PeerProcess leader = clusters.of(3, directory).start().awaitLeader();
        Await.holds(
                "it does not hand over",
                HANDOVER_DELAY.multipliedBy(2),
                () -> !leader.logged().contains(HANDOVER_WARNING));
    }

    @Test
    void shouldRejectMovingAPeerNeededForQuorumAndMoveAStoppedOne() {
        Cluster cluster = clusters.of(3, directory).start();
        PeerProcess leader = cluster.awaitLeader();
        PeerProcess down = cluster.others(leader).get(0);
        PeerProcess other = cluster.others(leader).get(1);
        long downId = down.status().getId();
        down.kill();
        Await.until(
                "the leader notices that it is down",
                () -> cluster.awaitLeader(leader, other).status().getToleratedFailures() == 0);
        long otherId = other.status().getId();
        StatusRuntimeException refused =
                assertThrows(StatusRuntimeException.class, () -> update(leader, otherId, "http://127.0.0.1:1"));
        assertEquals("etcdserver: unhealthy cluster", refused.getStatus().getDescription());
        assertEquals(List.of(other.peerUrl()), urls(leader, otherId));

        String url = down.newPeerUrl();
        Await.until("the new URL is committed", () -> {
            update(other, downId, url);
            return true;
        });
        down.flags(cluster.joinerFlags(down));
        down.start();
        down.awaitReady();
        assertEquals(
                List.of(downId),
                leader.client().members().stream()
                        .filter(m -> m.getName().equals(down.name()))
                        .map(Member::getID)
                        .toList());
        Cluster.assertSameState(cluster.peers());
    }
}
