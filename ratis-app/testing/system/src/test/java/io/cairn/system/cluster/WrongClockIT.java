package io.cairn.system.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.admin.Role;
import io.cairn.api.etcd.MoveLeaderRequest;
import io.cairn.client.CairnClient;
import io.cairn.client.CairnException;
import io.cairn.client.Log;
import io.cairn.client.Start;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.PeerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Peers whose wall clocks libfaketime moves by a year. */
@Tag("slow") // Covered in the push tier by ClusterClockTest
class WrongClockIT {
    private static final Duration YEAR = Duration.ofDays(365);

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    /** Appends for longer than it takes to sample the clocks. */
    private static void assertTrueTime(CairnClient client) {
        Log log = client.log("times");
        Instant since = Instant.now();
        Await.until("the log's time advances", () -> {
            Instant time = log.read(Start.position(log.append("now")))
                    .findFirst()
                    .orElseThrow()
                    .time();
            assertTrue(OwnClocks.isNear(Duration.ZERO, Duration.between(time, Instant.now())), time.toString());
            return time.isAfter(since.plusSeconds(3));
        });
    }

    @Test
    void shouldKeepTheTrueTimeWhileTheLeadersClockIsWrong() throws IOException {

        Cluster cluster = clusters.of(
                        List.of(
                                OwnClocks.address(directory, "n1"),
                                OwnClocks.address(directory, "n2"),
                                OwnClocks.address(directory, "n3")),
                        directory)
                .start();
        PeerProcess leader = cluster.awaitLeader();
        List<PeerProcess> others = cluster.others(leader);
        try (CairnClient client = CairnClient.builder(List.of(leader.address().clientUrl()))
                .discoverEndpoints(false)
                .requestTimeout(Await.LONG)
                .build()) {
            OwnClocks.set(directory, leader, YEAR.negated());
            assertTrueTime(client);
            OwnClocks.set(directory, leader, YEAR);
            assertTrueTime(client);

            others.get(0).kill();
            assertTrueTime(client);

            // After a restart, the peer has no earlier samples and only one other clock to compare with.
            leader.kill();
            leader.start();
            leader.awaitReady();
            cluster.awaitLeader();
            if (others.get(1).status().getRole() == Role.LEADER) {
                others.get(1)
                        .client()
                        .maintenance()
                        .moveLeader(MoveLeaderRequest.newBuilder()
                                .setTargetID(leader.status().getId())
                                .build());
            }
            assertTrueTime(client);
        }
    }

    @Test
    void shouldReportAClockStallAndRejectItsTimes() throws IOException {
        PeerProcess peer = clusters.of(List.of(OwnClocks.address(directory, "n1")), directory)
                .start()
                .peer(1);
        try (CairnClient client = CairnClient.connect(peer.address().clientUrl())) {
            client.kv().put("key", "before");
            Instant stopped = Instant.now();
            OwnClocks.set(directory, peer, Duration.ofHours(-1));
            Await.until(
                    "the finding",
                    () -> peer.status().getFindingsList().stream()
                            .anyMatch(finding -> finding.getRule().equals("time_stands_still")));
            client.kv().put("key", "mistake");

            String error = assertThrows(CairnException.class, () -> client.kv().revisionAt(stopped.plusSeconds(1)))
                    .getMessage();

            assertTrue(error.contains("is ambiguous") && error.contains("the revisions 2 to 3"), error);
        }
    }

    @Test
    void shouldKeepTheRecordsOfASoleVoterThatStartsAYearAheadUntilTheTimeIsConfirmed() throws IOException {
        PeerProcess peer = clusters.of(List.of(OwnClocks.address(directory, "n1")), directory)
                .start()
                .peer(1);
        try (CairnClient client = CairnClient.builder(List.of(peer.address().clientUrl()))
                .requestTimeout(Await.LONG)
                .build()) {
            Log orders = client.log("orders");
            orders.append("one");
            orders.retain(Log.Retention.NONE.age(Duration.ofDays(3)));
            OwnClocks.set(directory, peer, YEAR);
            peer.kill();
            peer.start();
            peer.awaitReady();

            assertTrueTime(client);
            assertEquals(1, orders.info().first());
            assertEquals(List.of("orders"), client.backups().overdue().names());

            assertThat(client.backups().ignoredClock()).isPresent();
            assertThatThrownBy(client.backups()::releaseOverdue).hasMessageContaining("--accept-clock");
            client.backups().acceptClock();
            Await.until("the record expires", () -> orders.info().first() == 2);
        }
    }
}
