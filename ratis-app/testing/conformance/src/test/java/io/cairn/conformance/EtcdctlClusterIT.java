package io.cairn.conformance;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.etcd.StatusRequest;
import io.cairn.api.etcd.StatusResponse;
import io.cairn.testkit.Await;
import io.cairn.testkit.Etcdctl;
import io.cairn.testkit.RequiresEtcd;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The real etcdctl against three Cairn peers: multi-member commands must print what they do for etcd. */
@RequiresEtcd
class EtcdctlClusterIT {
    @TempDir
    static Path directory;

    private static CairnPeers cairn;

    @BeforeAll
    static void start() {
        cairn = new CairnPeers(3, directory);
    }

    @AfterAll
    static void stop() {
        cairn.close();
    }

    private static Etcdctl.Run run(ComparedServer endpoint, String line) throws IOException, InterruptedException {
        return new Etcdctl(endpoint.address(), directory).run(Etcdctl.words(line), "");
    }

    private static Etcdctl.Run runWithAll(String line) throws IOException, InterruptedException {
        String all = cairn.endpoints().stream().map(ComparedServer::address).collect(Collectors.joining(","));
        return new Etcdctl(all, directory).run(Etcdctl.words(line), "");
    }

    private static StatusResponse status(ComparedServer endpoint) {
        RpcResult result = endpoint.call(StatusRequest.getDefaultInstance());
        if (result.message() instanceof StatusResponse status) {
            return status;
        }
        throw new AssertionError(result + "\n" + cairn.tail());
    }

    private static boolean leads(ComparedServer endpoint) {
        StatusResponse status = status(endpoint);
        return status.getLeader() == status.getHeader().getMemberId();
    }

    private static String id(ComparedServer endpoint) {
        return Long.toHexString(status(endpoint).getHeader().getMemberId());
    }

    @Test
    void shouldMoveTheLeader() throws Exception {
        Await.passes(this::moveTheLeader);
    }

    private void moveTheLeader() throws IOException, InterruptedException {
        ComparedServer leader = cairn.endpoints().stream()
                .filter(EtcdctlClusterIT::leads)
                .findFirst()
                .orElseThrow(() -> new AssertionError("no leader"));
        List<ComparedServer> followers =
                cairn.endpoints().stream().filter(e -> e != leader).toList();
        ComparedServer successor = followers.get(0);
        Etcdctl.Run noLeader = run(successor, "move-leader " + id(successor));
        assertNotEquals(0, noLeader.exitCode());
        assertTrue(
                noLeader.err().contains("no leader endpoint given at [" + successor.address() + "]"),
                noLeader::toString);
        Etcdctl.Run unknown = runWithAll("move-leader 1f");
        assertNotEquals(0, unknown.exitCode());
        assertTrue(unknown.err().contains("etcdserver: bad leader transferee"), unknown::toString);

        Etcdctl.Run moved = runWithAll("move-leader " + id(successor));
        assertEquals(
                new Etcdctl.Run(0, "Leadership transferred from " + id(leader) + " to " + id(successor) + "\n", ""),
                moved);
        assertTrue(leads(successor), cairn::tail);
    }

    @Test
    void shouldQueryEveryMember() throws Exception {
        Await.passes(this::queryEveryMember);
    }

    private void queryEveryMember() throws IOException, InterruptedException {
        assertEquals("OK\n", runWithAll("put every 1").out());
        List<String> members = runWithAll("member list").out().lines().toList();
        assertEquals(
                cairn.endpoints().stream().map(EtcdctlClusterIT::id).sorted().toList(),
                members.stream().map(row -> row.split(", ")[0]).sorted().toList());
        assertTrue(members.stream().allMatch(row -> row.contains(", started, n") && row.endsWith(", false")));

        List<String> status = run(cairn.endpoint(1), "endpoint status --cluster")
                .out()
                .lines()
                .toList();
        assertEquals(3, status.size(), status::toString);
        assertEquals(
                1,
                status.stream().filter(row -> row.contains("B, true, false, ")).count(),
                status::toString);

        for (ComparedServer endpoint : cairn.endpoints()) {
            endpoint.awaitReady(cairn::tail);
        }
        List<String> hashes = run(cairn.endpoint(1), "endpoint hashkv --cluster")
                .out()
                .lines()
                .toList();
        assertEquals(3, hashes.size(), hashes::toString);
        assertEquals(
                1, hashes.stream().map(row -> row.split(", ")[1]).distinct().count(), hashes::toString);

        String defragmented =
                EtcdctlText.of(run(cairn.endpoint(1), "defrag --cluster").out());
        assertEquals(
                cairn.endpoints().stream()
                        .map(e -> "Finished defragmenting etcd member[http://HOST:PORT]. took T")
                        .toList(),
                defragmented.lines().sorted().toList());

        Etcdctl.Run health = run(cairn.endpoint(1), "endpoint health --cluster");
        long healthy = Stream.of(health.out(), health.err())
                .flatMap(String::lines)
                .filter(row -> row.contains(" is healthy: successfully committed proposal"))
                .count();
        assertEquals(3, healthy, health::toString);

        Etcdctl.Run snapshot = runWithAll("snapshot save several");
        assertNotEquals(0, snapshot.exitCode());
        assertTrue(snapshot.err().contains("to one selected node"), snapshot::toString);
    }
}
