package io.cairn.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what the commands print during an outage. OutageAdviceIT follows their advice with real peers. */
class OutageCommandsIT {
    private final List<FakeCairn> clusters = new ArrayList<>();

    @AfterEach
    void stop() {
        clusters.forEach(FakeCairn::close);
    }

    private FakeCairn cluster(long[] revisions, int... hashes) throws IOException {
        clusters.add(new FakeCairn(revisions, hashes));
        return clusters.get(clusters.size() - 1);
    }

    private FakeCairn withHashes(int... hashes) throws IOException {
        return cluster(new long[] {32, 31, 33}, hashes);
    }

    private static CommandLineRun run(List<String> endpoints, String command) {
        return CommandLineRun.of((command + " --endpoints=" + String.join(",", endpoints)).split(" "));
    }

    private static void assertPrints(String expected, String output) {
        assertTrue(output.contains(expected), output);
    }

    @Test
    void shouldReportNoLeaderAndTheMissingMembers() throws IOException {
        FakeCairn cluster = withHashes(7, 7, 7);
        cluster.loseLeader();
        cluster.stop(1);
        cluster.stop(2);

        String doctor = run(cluster.endpoints(), "doctor").out();
        assertPrints("there is no leader, so writes fail; 1 of 3 members respond", doctor);
        assertPrints("n3 does not respond", doctor);
        assertPrints("a peer with an empty directory cannot join without a quorum", doctor);
        assertPrints("there is no leader", run(cluster.endpoints(), "status").err());
        assertPrints(
                ", f1, ", run(cluster.endpoints(), "endpoint status --cluster").out());

        CommandLineRun members = run(cluster.endpoints(), "member list --command-timeout=2s");
        assertPrints("f3, started, n3", members.out());
        assertPrints("may be out of date", members.err());
        assertEquals(1, members.exitCode());
        assertPrints(
                "nothing was changed, because no quorum",
                run(cluster.endpoints(), "member reset data --command-timeout=200ms")
                        .err());
    }

    @Test
    void shouldPrintNoMadeUpTokenWhenAResetFindsNoIdentity(@TempDir Path directory) throws IOException {
        Files.createFile(directory.resolve("lock"));
        Files.createDirectory(directory.resolve("raft"));
        CommandLineRun reset = run(withHashes(7, 7, 7).endpoints(), "member reset " + directory);
        assertEquals(0, reset.exitCode(), reset.err());
        assertFalse(reset.out().contains("--initial-cluster-token="), reset.out());
        assertPrints("if the cluster was created with --initial-cluster-token, pass the same value", reset.out());
        assertPrints("if the peer was removed from the cluster, first run `cairn member add", reset.out());
    }

    @Test
    void shouldFindTheMembersWhenAPeerRestartedWithoutTheirList() throws IOException {
        FakeCairn cluster = withHashes(7, 7, 7);
        cluster.loseLeader();
        cluster.forgetMembers();
        cluster.stop(1);
        cluster.stop(2);
        List<String> living = cluster.endpoints().subList(0, 1);

        String doctor = run(living, "doctor").out();
        assertPrints("1 of 3 members respond", doctor);
        assertPrints("unreachable from n1 at n3:2380 (Connection refused)", doctor);
        assertPrints("\nn1 ", run(living, "status").out());
    }

    /**
     * The endpoint provides no member list but serves all other requests, so the command would succeed if it treated
     * that peer as the whole cluster.
     */
    @ParameterizedTest
    @ValueSource(strings = {"hash", "snapshot list --cluster", "status"})
    void shouldNotReportSuccessForTheClusterWithoutItsMemberList(String command) throws IOException {
        FakeCairn cluster = withHashes(7, 8, 9);
        cluster.forgetMembers();

        CommandLineRun run = run(cluster.endpoints().subList(0, 1), command);

        assertEquals(1, run.exitCode(), run.out());
        assertPrints("cannot get the member list", run.err());
    }

    @Test
    void shouldNotTakeAnEmptyMemberListForAClusterWithoutEndpoints() throws IOException {
        FakeCairn cluster = withHashes(7, 7, 7);
        cluster.missOneMemberList();

        CommandLineRun run = run(cluster.endpoints().subList(0, 1), "endpoint status --cluster");

        assertPrints(", f3, ", run.out());
    }

    @Test
    void shouldNoticeEndpointsOfDifferentClusters() throws IOException {
        String ours = withHashes(7, 7, 7).endpoints().get(0);
        FakeCairn other = cluster(new long[] {5}, 8);
        other.clusterId(0xc2);
        String output = run(List.of(ours, other.endpoints().get(0)), "doctor").out();
        assertPrints("the endpoints belong to different clusters: ", output);
        assertPrints(other.endpoints() + " to c2", output);
        assertEquals(2, output.lines().count(), output);
    }

    @Test
    void shouldNotAdviseStartingPeersThatRunAtNewAddresses() throws IOException {
        FakeCairn cluster = withHashes(7, 7, 7);
        cluster.loseLeader();
        cluster.move();
        String output = run(cluster.endpoints(), "doctor").out();
        assertPrints("3 of 3 members respond\n    addresses have changed", output);
        assertPrints("n2 runs at http://new-n2:2380, but the cluster expects it at n2:2380", output);
        assertFalse(output.contains("start its peer"), output);
    }
}
