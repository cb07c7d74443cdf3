package io.cairn.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.cairn.api.admin.CreateSnapshotRequest;
import io.cairn.api.etcd.Member;
import io.cairn.testkit.Await;
import io.cairn.testkit.ChildProcess;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.PeerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Tests the leader's rules for membership changes through the command line. */
@Tag("slow")
class MemberRulesIT {
    private static final int EXIT_REMOVED = 4;

    /** With the data of {@link #fill}, a transfer takes three minutes. */
    private static final String SLOW_TRANSFERS = "--transfer-max-rate=256KiB";

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private static List<String> arguments(PeerProcess through, String command) {
        return List.of((command + " --command-timeout=60s --dial-timeout=60s --endpoints="
                        + through.address().clientUrl())
                .split(" "));
    }

    private String cairn(PeerProcess through, int exitCode, String command) throws IOException {
        return CliProcess.run(directory, exitCode, arguments(through, command).toArray(String[]::new));
    }

    private static void fill(PeerProcess peer) {
        Random random = new Random(1);
        byte[] value = new byte[1 << 19];
        for (int i = 0; i < 96; i++) {
            random.nextBytes(value);
            peer.client().put("k" + i, Base64.getEncoder().encodeToString(value));
        }
    }

    private static void awaitTransfer(PeerProcess receiver) {
        Await.until(
                receiver.name() + " receives a snapshot",
                () -> receiver.status().getTransfersCount() > 0);
    }

    @Test
    void shouldNeitherCountOnNorWaitForAMemberThatReceivesASnapshot() throws IOException {
        Cluster cluster = clusters.of(3, directory, SLOW_TRANSFERS).start();
        PeerProcess leader = cluster.awaitLeader();
        PeerProcess healthy = cluster.others(leader).get(0);
        PeerProcess stale = cluster.others(leader).get(1);
        stale.kill();
        fill(leader);
        for (PeerProcess peer : List.of(leader, healthy)) {
            peer.client().admin().createSnapshot(CreateSnapshotRequest.getDefaultInstance());
        }
        stale.start();
        awaitTransfer(stale);

        String cause = stale.name() + " has yet to receive a snapshot";
        assertThat(cairn(healthy, 1, "member remove --plan " + healthy.name())).contains(cause);
        assertThat(cairn(healthy, 1, "member remove " + healthy.name()))
                .contains("etcdserver: unhealthy cluster", cause);
        assertThat(cairn(healthy, 1, "leader transfer " + stale.name())).contains(cause);

        PeerProcess learner = cluster.joiner(directory);
        cairn(leader, 0, "member add n4 --learner --peer-urls=" + learner.peerUrl());
        learner.start();
        awaitTransfer(learner);
        assertThat(cairn(leader, 1, "member promote n4")).contains("n4 has yet to receive a snapshot");
        cairn(leader, 0, "member remove " + stale.name());
        cairn(leader, 0, "member remove n4");
        assertThat(learner.exitCode(Await.LONG)).isEqualTo(EXIT_REMOVED);
        leader.client().put("after", "v");
    }

    @Test
    void shouldReplaceOneMemberAndLeaveTheReadReplica() throws IOException {
        Cluster cluster = clusters.of(3, directory).start();
        PeerProcess leader = cluster.awaitLeader();
        PeerProcess wiped = cluster.others(leader).get(0);
        PeerProcess replaced = cluster.others(leader).get(1);
        PeerProcess replica = cluster.joiner(directory);
        MemberRequests.add(leader, replica, true);
        replica.start();
        replica.awaitReady();
        replica.kill();

        wiped.kill();
        wiped.wipe();
        wiped.flags(cluster.joinerFlags(wiped));
        wiped.start("--listen-peer-urls=" + replica.peerUrl(), "--initial-advertise-peer-urls=" + replica.peerUrl());
        assertThat(wiped.exitCode(Await.LONG)).isNotZero();
        assertThat(wiped.errors()).contains("it is unclear which member this peer replaces", "belongs to n4");
        wiped.start("--initial-advertise-peer-urls=" + wiped.peerUrl());
        wiped.awaitReady();

        PeerProcess fresh = cluster.joiner(directory);
        assertThat(cairn(leader, 1, "member add n5 --plan --learner --peer-urls=" + fresh.peerUrl()))
                .contains("--max-learners is 1");
        String replace = "member replace " + replaced.name() + " --with n5=" + fresh.peerUrl();
        assertThat(cairn(leader, 0, replace + " --plan")).contains("n5 is promoted");
        try (ChildProcess replacing = new ChildProcess("cairn")) {
            replacing.start(CliProcess.command(arguments(leader, replace)), directory.resolve("replace.out"));
            Await.until("n5 is added", () -> leader.client().members().size() == 5);
            fresh.start();
            assertThat(replacing.exitCode(Await.LONG)).isZero();
        }
        List<Member> members = leader.client().members();
        assertThat(members).map(Member::getName).containsExactlyInAnyOrder(leader.name(), wiped.name(), "n4", "n5");
        assertThat(members)
                .filteredOn(Member::getIsLearner)
                .map(Member::getName)
                .containsExactly("n4");
    }

    @Test
    void shouldAdviseRemovingTheUnstartedMemberIfTwoHaveTheSameName() throws Exception {
        PeerProcess peer = clusters.of(1, directory).start().peer(1);
        String added = cairn(peer, 0, "member add n1 --learner --peer-urls=http://127.0.0.1:1");
        String advice = OperatorShell.find(cairn(peer, 1, "doctor"), "cairn (member remove \\w+)");

        cairn(peer, 0, advice);

        assertThat(cairn(peer, 0, "member list")).contains(peer.peerUrl()).doesNotContain("unstarted");
        assertThat(added).contains("another member is already named n1", advice);
    }
}
