package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.admin.Role;
import io.cairn.api.etcd.Member;
import io.cairn.api.etcd.MemberAddResponse;
import io.cairn.api.etcd.MemberRemoveResponse;
import io.cairn.api.etcd.MoveLeaderRequest;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.PeerProcess;
import io.grpc.StatusRuntimeException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Adds and removes members while clients write. */
@Tag("slow")
class MembershipIT {
    private static final int EXIT_REFUSED = 2;
    private static final int EXIT_REMOVED = 4;

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private static Member member(PeerProcess through, long id) {
        return through.client().members().stream()
                .filter(m -> m.getID() == id)
                .findFirst()
                .orElseThrow();
    }

    private static String error(Executable call) {
        return assertThrows(StatusRuntimeException.class, call).getStatus().getDescription();
    }

    @Test
    void shouldKeepAJoinerWithTooSmallAQuotaALearner() {
        Cluster cluster = clusters.of(1, directory).start();
        PeerProcess leader = cluster.awaitLeader();
        for (int i = 0; i < 4; i++) {
            leader.client().put("big" + i, new BigInteger(2_000_000, new Random(i)).toString(16));
        }
        PeerProcess joiner = cluster.joiner(directory);
        MemberRequests.whenHealthy(() -> MemberRequests.add(leader, joiner, false));

        joiner.start("--quota-backend-bytes=512KiB");
        Await.until("it reports its quota", () -> joiner.logged().contains("this peer exceeds its quota"));
        leader.client().put("writes", "continue");

        joiner.kill();
        joiner.start();
        joiner.awaitReady();
        joiner.client().put("as a voter", "v");
    }

    @Test
    void shouldAddALearnerPromoteItAndRemoveAnotherWhileClientsWrite() {
        Cluster cluster = clusters.of(3, directory).start();
        PeerProcess leader = cluster.awaitLeader();
        PeerProcess follower = cluster.others(leader).get(0);
        PeerProcess leaving = cluster.others(leader).get(1);
        long before = leader.client().revision();
        PeerProcess joiner = cluster.joiner(directory);

        Writers writers = Writers.start(2, List.of(leader, follower));
        try (writers) {
            MemberAddResponse added = MemberRequests.whenHealthy(() -> MemberRequests.add(follower, joiner, true));
            long id = added.getMember().getID();
            assertEquals(0, added.getHeader().getRevision());
            assertEquals(4, added.getMembersCount());
            assertTrue(added.getMember().getName().isEmpty(), "not started yet");
            assertEquals(List.of(joiner.peerUrl()), added.getMember().getPeerURLsList());
            assertEquals(
                    "etcdserver: can only promote a learner member which is in sync with leader",
                    error(() -> MemberRequests.promote(follower, id)));
            assertEquals(
                    "etcdserver: Peer URLs already exists", error(() -> MemberRequests.add(leader, joiner, false)));

            joiner.start();
            joiner.awaitReady();
            assertEquals(id, joiner.status().getId(), "has the id that the operator was given");
            Await.until(
                    "the learner is listed by name",
                    () -> member(leader, id).getName().equals(joiner.name()));
            assertTrue(member(leader, id).getIsLearner());
            assertEquals(Role.LISTENER, joiner.status().getRole());
            assertEquals(
                    "etcdserver: rpc not supported for learner",
                    error(() -> joiner.client().put("x", "y")));

            writers.awaitMore(100);
            Await.until(
                    "it is promoted",
                    () -> !member(follower, id).getIsLearner()
                            || MemberRequests.promote(follower, id).getMembersCount() > 0);
            assertFalse(member(follower, id).getIsLearner());
            Await.until("it knows", () -> joiner.status().getRole() != Role.LISTENER);
            assertEquals(
                    "etcdserver: can only promote a learner member", error(() -> MemberRequests.promote(leader, id)));
            joiner.client().put("through the joiner", "v");

            long leavingId = leaving.status().getId();
            MemberRemoveResponse removed = MemberRequests.whenHealthy(() -> MemberRequests.remove(follower, leavingId));
            assertEquals(3, removed.getMembersCount());
            assertEquals(EXIT_REMOVED, leaving.exitCode(Await.LONG), "exit code of the one removed");
            assertTrue(leaving.errors().contains("was removed from its cluster"), leaving.errors());
            assertEquals("etcdserver: member not found", error(() -> MemberRequests.remove(follower, leavingId)));
            writers.awaitMore(100);
            leaving.start();
            assertEquals(EXIT_REFUSED, leaving.exitCode(Await.LONG), "exit code at the next start");
        }
        writers.assertNoneFailed();
        writers.assertExactlyOnce(leader.client(), before + 1);
        Cluster.assertSameState(cluster.others(leaving));
    }

    @Test
    void shouldGrowFromOneToThreeRestartAJoinerAndRemoveTheLeader() {
        Cluster cluster = clusters.of(1, directory).start();
        PeerProcess first = cluster.awaitLeader();
        first.client().put("k", "v");
        assertEquals(
                "etcdserver: re-configuration failed due to not enough started members",
                error(() -> MemberRequests.remove(first, first.status().getId())));
        PeerProcess second = cluster.joiner(directory);
        long secondId = MemberRequests.whenHealthy(() -> MemberRequests.add(first, second, false))
                .getMember()
                .getID();
        first.client().put("k", "written before the new member starts");
        second.start();
        second.awaitReady();
        assertEquals(Role.FOLLOWER, second.status().getRole());
        PeerProcess third = cluster.joiner(directory);
        MemberRequests.whenHealthy(() -> MemberRequests.add(second, third, false));
        third.start();
        third.awaitReady();
        third.terminate();
        assertEquals(0, third.exitCode(Await.LONG));
        third.start();
        third.awaitReady();

        long firstId = first.status().getId();
        assertEquals(
                2,
                MemberRequests.whenHealthy(() -> MemberRequests.remove(third, firstId))
                        .getMembersCount());
        assertEquals(EXIT_REMOVED, first.exitCode(Await.LONG));
        PeerProcess leader = cluster.awaitLeader(second, third);
        leader.client().put("k", "without the founder");
        assertEquals("without the founder", third.client().get("k").getValue().toStringUtf8());
        assertEquals(secondId, second.status().getId());
        Cluster.assertSameState(List.of(second, third));
    }

    @Test
    void shouldStopAPeerRemovedWhileDownAndRejectOneThatWasNotAdded() {
        Cluster cluster = clusters.of(3, directory).start();
        PeerProcess leader = cluster.awaitLeader();
        PeerProcess down = cluster.others(leader).get(0);
        PeerProcess other = cluster.others(leader).get(1);
        long downId = down.status().getId();
        long otherId = other.status().getId();
        down.kill();
        // Try immediately, while the leader's last response from the killed peer is still recent.
        assertEquals("etcdserver: unhealthy cluster", error(() -> MemberRequests.remove(leader, otherId)));
        Await.until(
                "the leader notices that it is down",
                () -> cluster.awaitLeader(leader, other).status().getToleratedFailures() == 0);
        PeerProcess never = cluster.joiner(directory);
        assertEquals("etcdserver: unhealthy cluster", error(() -> MemberRequests.add(leader, never, false)));
        assertEquals(
                2,
                MemberRequests.whenHealthy(() -> MemberRequests.remove(leader, downId))
                        .getMembersCount());
        down.start();
        assertEquals(EXIT_REMOVED, down.exitCode(Await.LONG), "exit code of one that was down when it was removed");

        PeerProcess uninvited = cluster.joiner(directory);
        uninvited.start();
        assertEquals(EXIT_REFUSED, uninvited.exitCode(Await.LONG));
        assertTrue(uninvited.errors().contains("has no invitation for a peer at"), uninvited.errors());
    }

    @Test
    void shouldExplainToAnUnknownPeerHowToJoin() {
        Cluster cluster = clusters.of(1, directory).start();
        PeerProcess leader = cluster.awaitLeader();
        PeerProcess unknown = cluster.joiner(directory);
        unknown.start("--initial-cluster-state=new", "--initial-cluster=" + cluster.initialCluster());
        assertEquals(EXIT_REFUSED, unknown.exitCode(Await.LONG));
        assertTrue(unknown.errors().contains("has no member named 'n2'"), unknown.errors());

        MemberRequests.whenHealthy(() -> MemberRequests.add(leader, unknown, false));
        unknown.start("--initial-cluster-state=existing", "--initial-cluster=" + cluster.initialCluster());
        Await.until("it has joined", () -> unknown.status().getReady());
    }

    @Test
    void shouldNotCountOnAPeerThatIsShuttingDown() {
        Cluster cluster = clusters.of(3, directory).start();
        PeerProcess leader = cluster.awaitLeader();
        PeerProcess stopping = cluster.others(leader).get(0);
        long otherId = cluster.others(leader).get(1).status().getId();
        stopping.terminate();
        Await.passes(() -> assertThrows(
                StatusRuntimeException.class, () -> stopping.client().members()));
        assertEquals("etcdserver: unhealthy cluster", error(() -> MemberRequests.remove(leader, otherId)));
        leader.client().put("k", "v");
    }

    @Test
    void shouldMoveLeadership() {
        Cluster cluster = clusters.of(3, directory).start();
        // Retry in case a host stall got another peer elected.
        Await.passes(() -> moveLeadership(cluster));
    }

    private static void moveLeadership(Cluster cluster) {
        PeerProcess leader = cluster.awaitLeader();
        PeerProcess successor = cluster.others(leader).get(0);
        long successorId = successor.status().getId();
        assertEquals("etcdserver: not leader", error(() -> move(successor, successorId)));
        assertEquals("etcdserver: bad leader transferee", error(() -> move(leader, 12345)));
        move(leader, leader.status().getId());
        move(leader, successorId);
        assertEquals(successorId, leader.status().getLeaderId());
        successor.client().put("k", "v");
    }

    private static void move(PeerProcess through, long id) {
        through.client()
                .maintenance()
                .moveLeader(MoveLeaderRequest.newBuilder().setTargetID(id).build());
    }
}
