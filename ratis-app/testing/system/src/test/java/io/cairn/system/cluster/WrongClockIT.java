package io.cairn.system.cluster;

import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.cairn.api.admin.Role;
import io.cairn.api.etcd.MoveLeaderRequest;
import io.cairn.client.CairnClient;
import io.cairn.client.Log;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.PeerProcess;
import io.cairn.testkit.Ports;
import io.cairn.testkit.ServerAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Peers whose wall clocks libfaketime moves by a year. */
@Tag("slow") // On each push: ClusterClockTest
class WrongClockIT {
    private static final Duration YEAR = Duration.ofDays(365);

    /** Generous, since a year is what matters. */
    private static final Duration TOLERANCE = Duration.ofMinutes(1);

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    private static Optional<Path> library() {
        return Stream.of("x86_64", "aarch64")
                .map(machine -> Path.of("/usr/lib/" + machine + "-linux-gnu/faketime/libfaketime.so.1"))
                .filter(Files::isReadable)
                .findFirst();
    }

    private ServerAddress withOwnClock(String name) throws IOException {
        List<String> prefix = List.of(
                "env",
                "LD_PRELOAD=" + library().orElseThrow(),
                "FAKETIME_TIMESTAMP_FILE=" + Files.writeString(directory.resolve(name + ".clock"), "+0\n"),
                "FAKETIME_CACHE_DURATION=1",
                "FAKETIME_FORCE_MONOTONIC_FIX=0",
                "FAKETIME_DONT_FAKE_MONOTONIC=1");
        return new ServerAddress(prefix, "127.0.0.1", Ports.free(), Ports.free(), Ports.free(), false);
    }

    /** Returns once the peer reports the error. */
    private void setClock(PeerProcess peer, Duration ahead) throws IOException {
        Files.writeString(directory.resolve(peer.name() + ".clock"), String.format("%+d%n", ahead.toSeconds()));
        Await.until(
                peer.name() + " notices",
                () -> isNear(ahead, Duration.ofMillis(peer.status().getClockSkewMs())));
    }

    private static boolean isNear(Duration expected, Duration actual) {
        return expected.minus(actual).abs().compareTo(TOLERANCE) < 0;
    }

    /** Appends for longer than it takes to sample the clocks. */
    private static void assertTrueTime(CairnClient client) {
        Log log = client.log("times");
        Instant since = Instant.now();
        Await.until("the log's time advances", () -> {
            Instant time = log.read(log.append("now")).findFirst().orElseThrow().time();
            assertTrue(isNear(Duration.ZERO, Duration.between(time, Instant.now())), time.toString());
            return time.isAfter(since.plusSeconds(3));
        });
    }

    @Test
    void shouldKeepTheTrueTimeWhileTheLeadersClockIsWrong() throws IOException {
        assumeTrue(library().isPresent(), "needs libfaketime");
        Cluster cluster = clusters.of(List.of(withOwnClock("n1"), withOwnClock("n2"), withOwnClock("n3")), directory)
                .start();
        PeerProcess leader = cluster.awaitLeader();
        List<PeerProcess> others = cluster.others(leader);
        try (CairnClient client = CairnClient.builder(List.of(leader.address().clientUrl()))
                .requestTimeout(Await.LONG)
                .build()) {
            setClock(leader, YEAR.negated());
            assertTrueTime(client);
            setClock(leader, YEAR);
            assertTrueTime(client);

            others.get(0).kill();
            assertTrueTime(client);

            // Without samples from before, and with only one other clock.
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
}
