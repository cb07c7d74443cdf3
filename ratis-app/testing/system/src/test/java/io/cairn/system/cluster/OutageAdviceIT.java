package io.cairn.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cairn.common.DurableFiles;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.Etcdctl;
import io.cairn.testkit.PeerProcess;
import io.cairn.testkit.RealEtcd;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Breaks a cluster with users as docs/guides/troubleshoot.md describes, and runs the commands that the peers and {@code cairn doctor} advise. */
@Tag("slow")
@Tag("recovery")
class OutageAdviceIT {
    private static final int REFUSED = 2;

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private Cluster cluster;
    private OperatorShell cairn;

    @BeforeEach
    void create() {
        cluster = clusters.of(3, directory);
        cairn = new OperatorShell(directory).at(cluster.peers());
    }

    @AfterEach
    void stop() {
        cairn.close();
    }

    private void start() throws IOException {
        cluster.start().peer(1).client().put("kept", "yes");
        cairn = cairn.asNewRoot();
    }

    private void awaitHealthy() {
        cairn.awaitOutput("doctor", "^no problems found: 3 members, ");
        cairn.awaitOk("check");
    }

    /** A mount point can be neither renamed nor deleted. */
    @Test
    @Tag("root")
    void shouldResetAMemberThatLostFilesOnAMountPoint() throws Exception {
        PeerProcess third = cluster.peer(3);
        try (SmallDisk disk = SmallDisk.mount(third.data(), "4g");
                third) {
            assumeTrue(disk != null, "cannot mount a file system");
            start();
            for (String lost : List.of("raft", "identity")) {
                awaitHealthy();
                assertThat(cairn.fails("member reset n3")).contains("another process uses");
                third.kill();
                DurableFiles.delete(third.data().resolve(lost));
                int earlier = third.errors().length();
                third.start();
                assertThat(third.exitCode(Await.LONG)).isEqualTo(REFUSED);

                cairn.ok(OperatorShell.advice(third.errors().substring(earlier), "member reset"));
                cluster.start();
            }
            awaitHealthy();
            assertThat(third.data().resolve("before-reset-1/identity")).exists();
            assertThat(third.data().resolve("before-reset-2/raft")).isDirectory();
        }
    }

    @Test
    void shouldAnnounceTheNewAddressOfOnePeer() throws Exception {
        start();
        PeerProcess third = cluster.peer(3);
        third.kill();
        third.newPeerUrl();
        third.flags(cluster.joinerFlags(third));
        third.start();

        cairn.ok(awaitUpdateAdvice(third));

        awaitHealthy();
    }

    @Test
    void shouldDiagnoseButGiveNoDataToAPasswordWithoutAMajority() throws Exception {
        start();
        PeerProcess last = cluster.peer(2);
        cluster.others(last).forEach(PeerProcess::kill);

        assertThat(cairn.awaitOutput("doctor", "^there is no leader, so writes fail; 1 of 3 members respond"))
                .contains("n1 does not respond");
        awaitLogged(
                last,
                "no leader; this peer cannot reach .*:"
                        + cluster.peer(1).address().peerPort());
        assertThat(cairn.fails("status")).containsPattern("(?m)^n2 .* (follower|candidate) ");
        assertThat(cairn.fails("endpoint status --cluster"))
                .containsPattern(last.address().clientUrl() + ", .*no leader");
        assertThat(cairn.fails("member list")).contains(", started, n3, ");
        assertThat(cairn.ok("snapshot explain")).containsPattern("(?m)^n2 ");
        assertThat(cairn.fails("backup save backups --allow-stale")).contains("only for diagnostics");
        assertThat(cairn.with("CAIRN_USER", "root:wrong").fails("doctor")).contains("password is invalid");
        assertThat(cairn.with("CAIRN_USER", "").fails("doctor")).contains("log in with --user");
        assertThat(cairn.with("CAIRN_USER", "").fails("status")).contains("log in with --user");
        assertThat(cairn.fails("member reset n3")).contains("nothing was changed");
        if (System.getProperty(RealEtcd.BIN) != null) {
            Etcdctl.Run save = new Etcdctl(last.address().clientUrl(), directory)
                    .run(Etcdctl.words("--user=root:secret snapshot save last.db"), "");
            assertThat(save.err()).as(save::out).contains("only for diagnostics");
        }
    }

    @Test
    void shouldRecoverAfterAllAddressesHaveChanged() throws Exception {
        start();
        int oldPort = cluster.peer(1).address().peerPort();
        cluster.close();
        move(cluster.peers());
        cluster.peers().forEach(PeerProcess::start);

        String report = cairn.awaitOutput("doctor", "3 of 3 members respond");
        assertThat(report)
                .contains("n1 runs at " + cluster.peer(1).peerUrl() + ", but the cluster expects it at 127.0.0.1:"
                        + oldPort);
        awaitLogged(cluster.peer(1), "Addresses have changed");
        cluster.close();
        cairn.ok(OperatorShell.advice(report, "recover commit")
                .replace("DATA-DIR...", "n1 n2 n3")
                .replace("NEW-ROOT", "new")
                .replace("NAME=PEER-URL,...", cluster.initialCluster()));
        clusters.of(cluster.peers().stream().map(PeerProcess::address).toList(), directory.resolve("new"))
                .start();

        awaitHealthy();
        assertThat(cairn.ok("get kept")).contains("yes");
    }

    @Test
    void shouldAnnounceTwoNewAddressesAfterAMovedPeerWasElected() throws Exception {
        start();
        PeerProcess behind = cluster.peer(1);
        List<PeerProcess> moved = cluster.others(behind);
        behind.kill();
        cairn.awaitOk("put n1 behind");
        cluster.close();
        behind.start();
        move(moved);
        moved.forEach(PeerProcess::start);

        String update =
                OperatorShell.advice(cairn.awaitOutput("doctor", "^    run `cairn member update"), "member update");
        String name = cairn.ok("leader").strip();
        PeerProcess leader = cluster.peer(Integer.parseInt(name.substring(1)));
        PeerProcess follower = cluster.others(behind, leader).get(0);
        cairn.at(List.of(leader)).ok(awaitUpdateAdvice(follower));
        if (!cairn.at(List.of(leader)).succeeds(update)) {
            cairn.at(List.of(follower)).awaitOk(update);
        }

        awaitHealthy();
    }

    /** Gives stopped peers new peer URLs, without a change of the member list. */
    private void move(List<PeerProcess> peers) {
        peers.forEach(PeerProcess::newPeerUrl);
        peers.forEach(peer -> peer.flags(List.of("--initial-cluster=" + cluster.initialCluster())));
    }

    private static String awaitUpdateAdvice(PeerProcess peer) {
        awaitLogged(peer, "but the cluster expects it at");
        return OperatorShell.advice(peer.logged(), "member update");
    }

    private static void awaitLogged(PeerProcess peer, String regex) {
        Await.until(
                peer.name() + " logs " + regex,
                () -> Pattern.compile(regex).matcher(peer.logged()).find());
    }
}
