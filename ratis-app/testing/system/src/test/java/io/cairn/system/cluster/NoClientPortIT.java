package io.cairn.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertAll;

import io.cairn.api.etcd.MemberListRequest;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.server.Peer;
import io.cairn.server.config.PeerConfigReader;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.PeerProcess;
import io.cairn.testkit.ServerAddress;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs the CLI against a cluster whose member n3 has no client port, which is the default for an embedded peer. */
@Tag("slow")
class NoClientPortIT {
    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private Cluster cluster;
    private Peer embedded;

    @BeforeEach
    void start() throws Exception {
        cluster = clusters.of(3, directory).start();
        PeerProcess peer = cluster.peer(3);
        peer.terminate();
        peer.exitCode(Await.LONG);
        cluster.awaitLeader();
        String[] flags = {"--name=n3", "--data-dir=" + peer.data(), "--listen-peer-urls=" + peer.peerUrl()};
        embedded = Peer.start(
                PeerConfigReader.readEmbedded(flags, warning -> {}, DataDirectory::persistedSettings),
                Assertions::fail);
        awaitClientUrls(2);
    }

    @AfterEach
    void stop() {
        embedded.close();
    }

    @Test
    void shouldNotTakeItForAMemberThatNeverStarted() throws IOException {
        assertAll(
                () -> assertThat(cairn(1, "doctor"))
                        .contains("n3 is running, but cannot be checked without a client port")
                        .doesNotContain("member remove"),
                () -> assertThat(cairn(1, "status")).containsPattern("n3: .*no client port"),
                () -> assertThat(cairn(1, "snapshot create"))
                        .contains("n1: snapshot at", "n2: snapshot at")
                        .containsPattern("Error: n3: .*no client port"));

        embedded.close();
        assertThat(cairn(1, "doctor")).contains("n3 does not respond").doesNotContain("member remove");

        cluster.peer(3).start();
        cluster.peer(3).awaitReady();
        awaitClientUrls(3);
        Await.passes(() -> cairn(0, "status"));
    }

    @Test
    void shouldChangeMembersAndSaveABackupWhileItLeads() throws IOException {
        // Repeat the transfer until n3 is the leader, which it may already be. Only then does the command fail.
        Await.passes(() -> assertThat(cairn(1, "leader transfer n3")).contains("the leader, n3, has no client port"));

        cairn(0, "backup save " + directory.resolve("backups"));
        String url = ServerAddress.onLoopback().peerUrl();
        cairn(0, "member add n4 --learner --peer-urls=" + url);
        cairn(0, "member remove n4");
    }

    private void awaitClientUrls(int count) {
        Await.until(count + " members have a client URL", () -> clientUrls() == count);
    }

    private int clientUrls() {
        return cluster
                .peer(1)
                .client()
                .cluster()
                .memberList(MemberListRequest.getDefaultInstance())
                .getMembersList()
                .stream()
                .mapToInt(member -> member.getClientURLsCount())
                .sum();
    }

    private String cairn(int exitCode, String command) throws IOException {
        String endpoints = " --endpoints=" + cluster.peer(1).address().clientUrl();
        return CliProcess.run(directory, exitCode, (command + endpoints).split(" "));
    }
}
