package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.cli.CliInProcess;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.Follower;
import io.cairn.client.LogRecord;
import io.cairn.client.Start;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.PeerProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** What docs/guides/regions.md promises about a standby. */
class StandbyIT {
    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private static CairnClient client(Duration timeout, PeerProcess... peers) {
        return CairnClient.builder(
                        Stream.of(peers).map(peer -> peer.address().clientUrl()).toList())
                .requestTimeout(timeout)
                .connectTimeout(timeout)
                .build();
    }

    private static String cairn(int exitCode, PeerProcess peer, String words) {
        return CliInProcess.run(
                exitCode,
                ("--endpoints=" + peer.address().clientUrl() + " --dial-timeout=1m --command-timeout=1m " + words)
                        .split(" "));
    }

    private static List<String> texts(Stream<LogRecord> records) {
        return records.map(record -> record.value().text()).toList();
    }

    @Test
    void shouldServeReadsTakeOverAndStayApartFromTheOldCluster() throws Exception {
        Cluster cluster = clusters.of(1, directory, "--zone=East").start();
        PeerProcess voter = cluster.peer(1);
        PeerProcess standby = cluster.joiner(directory);
        cairn(0, voter, "member add n2 --learner --peer-urls=" + standby.peerUrl());
        standby.start();
        standby.awaitReady();
        try (CairnClient old = client(Await.LONG, voter);
                CairnClient both = client(Duration.ofSeconds(3), voter, standby);
                CairnClient reader = client(Await.LONG, standby);
                Follower subscriber =
                        reader.log("l").serializable(Duration.ofSeconds(30)).follow(Start.OLDEST)) {
            Await.response("a write through both", () -> both.kv().put("k", "old"));
            old.log("l").append("a");
            assertEquals(
                    List.of("a"),
                    texts(reader.log("l").serializable(Duration.ZERO).read(Start.OLDEST)));
            assertEquals(List.of("a"), texts(subscriber.poll(Await.LONG).stream()));
            assertThrows(CairnException.class, () -> reader.log("l").read(Start.OLDEST));
            assertEquals("a\n", cairn(0, standby, "log read l --consistency=s --max-staleness=1m"));
            String status = cairn(0, voter, "status");
            assertTrue(status.contains("n2 has all writes that are older than "), status);
            assertTrue(status.contains("the loss of the zone east would end the quorum"), status);

            standby.kill();
            assertTrue(CliInProcess.run(1, "recover", "standby", standby.data().toString())
                    .contains("1 of the 1 voters accept"));
            old.log("l").append("lost");
            voter.kill();
        }
        assertTrue(CliInProcess.run(0, "recover", "standby", standby.data().toString())
                .contains("has the writes up to 20"));
        standby.start();
        standby.awaitReady();
        voter.start();
        voter.awaitReady();
        assertStayApart(voter, standby);
    }

    private void assertStayApart(PeerProcess old, PeerProcess recovered) {
        cairn(0, recovered, "log append l b");
        assertEquals("a\nb\n", cairn(0, recovered, "log read l"));
        assertEquals("a\nlost\n", cairn(0, old, "log read l"));

        String endpoints = "--endpoints=" + old.address().clientUrl() + ","
                + recovered.address().clientUrl();
        assertTrue(CliInProcess.run(1, endpoints, "--dial-timeout=1m", "--command-timeout=1m", "status")
                .contains("different clusters"));

        recovered.kill();
        try (CairnClient both = client(Duration.ofSeconds(3), old, recovered)) {
            Await.response("a write to the old cluster", () -> both.kv().put("k", "old cluster"));
            old.kill();
            recovered.start();
            recovered.awaitReady();
            assertTrue(assertThrows(CairnException.class, () -> both.kv().put("k", "mixed"))
                    .isTransient());
        }
        assertEquals("k\nold\n", cairn(0, recovered, "get k"));
    }

    @Test
    @Tag("slow")
    void shouldFollowTheReplacementOfAllMembers() {
        Cluster cluster = clusters.of(3, directory).start();
        List<PeerProcess> first = List.copyOf(cluster.peers());
        try (CairnClient client = client(Await.LONG, first.toArray(PeerProcess[]::new))) {
            for (PeerProcess old : first) {
                PeerProcess next = cluster.joiner(directory);
                long leaving = old.status().getId();
                long id = client.members()
                        .addReplacement(next.name(), List.of(next.peerUrl()), leaving)
                        .member()
                        .id();
                next.start();
                next.awaitReady();
                Await.response("the replacement", () -> client.members().replace(leaving, id));
                old.kill();
                client.kv().put(old.name(), "replaced");
                Await.pause(Duration.ofSeconds(6));
            }
            client.kv().put("last", "write");
        }
    }
}
