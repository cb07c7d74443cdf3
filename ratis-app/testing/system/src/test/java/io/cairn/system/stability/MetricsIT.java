package io.cairn.system.stability;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

import io.cairn.client.CairnClient;
import io.cairn.client.ConsumerOptions;
import io.cairn.common.Bytes;
import io.cairn.consensus.metrics.MetricFamily;
import io.cairn.testkit.Await;
import io.cairn.testkit.Cluster;
import io.cairn.testkit.Clusters;
import io.cairn.testkit.PeerProcess;
import io.cairn.tls.endpoint.TestCertificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Compares {@link MetricFamily} with the metrics that a real peer exports. */
class MetricsIT {
    /** SubmitAndQueryIT and {@link MetricsReferenceTest} check these metrics, which a standalone peer does not have. */
    private static final EnumSet<MetricFamily> ELSEWHERE =
            EnumSet.of(MetricFamily.EMBEDDED_CALL_SECONDS, MetricFamily.CLIENT_CALLS);

    private static final String QUEUE_METRIC = MetricFamily.QUEUE_JOBS_IN_FLIGHT.metricName();
    private static final Pattern LABEL_VALUE = Pattern.compile("=\"[^\"]*\"");

    @RegisterExtension
    final Clusters clusters = new Clusters();

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    Path directory;

    /** Some metrics exist only with TLS, with a cursor, a queue or a state machine, or on a leader that has a follower. */
    @Test
    void shouldExportExactlyTheMetricsOfTheTable() throws IOException {
        PeerProcess leader = startWithPeerTls().awaitLeader();
        try (CairnClient client = CairnClient.builder(List.of(leader.address().clientUrl()))
                .requestTimeout(Await.LONG)
                .connectTimeout(Await.LONG)
                .build()) {
            client.machine().submit(Bytes.utf8("counted"));
            assertThatException().isThrownBy(() -> client.machine().submit(Bytes.EMPTY));
            client.log("orders").work("billing", ConsumerOptions.DEFAULTS, job -> List.of());
            Await.until("the queue has metrics", () -> leader.page("/metrics").contains("\n" + QUEUE_METRIC));
        }

        Set<String> exported = withoutValues(leader.page("/metrics"));
        List<String> expected = EnumSet.complementOf(ELSEWHERE).stream()
                .flatMap(MetricsIT::expectedLines)
                .toList();

        assertThat(exported)
                .as("exported, but not in the table")
                .filteredOn(line -> !expected.contains(line))
                .isEmpty();
        assertThat(expected)
                .as("in the table, but not exported")
                .filteredOn(line -> !exported.contains(line))
                .isEmpty();
    }

    private Cluster startWithPeerTls() throws IOException {
        new TestCertificates(directory);
        Path machine = Files.writeString(directory.resolve("Counter.java"), """
                import io.cairn.common.Bytes;
                import io.cairn.statemachine.*;

                public class Counter implements StateMachine {
                    public Bytes apply(Bytes command, Transaction transaction) {
                        if (command.isEmpty()) {
                            throw new Rejection("empty");
                        }
                        transaction.count("commands", 1);
                        return command;
                    }
                }
                """);
        Cluster cluster = clusters.of(2, directory);
        for (PeerProcess peer : cluster.peers()) {
            peer.flags(List.of(
                    "--state-machine=" + machine,
                    "--initial-cluster=" + cluster.initialCluster().replace("http:", "https:"),
                    "--listen-peer-urls=" + peer.address().secured().peerUrl(),
                    "--peer-cert-file=" + directory.resolve("port.pem"),
                    "--peer-key-file=" + directory.resolve("port.key"),
                    "--peer-trusted-ca-file=" + directory.resolve("ca.pem"),
                    "--peer-cert-allowed-cn=port"));
        }
        return cluster.start();
    }

    /** Returns the distinct lines that are not about Ratis' metrics, without the values of samples and labels. */
    private static Set<String> withoutValues(String page) {
        return page.lines()
                .filter(line -> !line.startsWith("ratis_") && !line.startsWith("# TYPE ratis_"))
                .map(line -> line.startsWith("#")
                        ? line
                        : LABEL_VALUE
                                .matcher(line.substring(0, line.lastIndexOf(' ')))
                                .replaceAll(""))
                .collect(Collectors.toSet());
    }

    private static Stream<String> expectedLines(MetricFamily family) {
        return Stream.concat(
                Stream.of(
                        "# HELP " + family.metricName() + " " + family.help(),
                        "# TYPE " + family.metricName() + " " + family.type().label()),
                MetricsReferenceTest.sampleNames(family).map(name -> sample(name, family)));
    }

    private static String sample(String name, MetricFamily family) {
        List<String> labels = new ArrayList<>(family.labels());
        if (name.endsWith("_bucket")) {
            labels.add("le");
        }
        return labels.isEmpty() ? name : name + "{" + String.join(",", labels) + "}";
    }
}
