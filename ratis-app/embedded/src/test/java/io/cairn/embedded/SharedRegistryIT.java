package io.cairn.embedded;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.ConsoleReporter;
import com.codahale.metrics.Metric;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.MetricRegistryListener;
import com.codahale.metrics.Timer;
import io.cairn.testkit.Await;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.net.URI;
import java.net.URLConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests an application that passes its own registry to its peers, as docs/guides/embedded.md describes. */
@Tag("slow")
class SharedRegistryIT {
    private static final String FSYNCS = "cairn.n1.etcd_disk_wal_fsync_duration";
    private static final String PUTS = "cairn.n1.grpc_server_handling.unary.etcdserverpb_KV.Put";

    @TempDir
    Path directory;

    private final MetricRegistry registry = new MetricRegistry();
    private final LoopbackPorts ports = new LoopbackPorts();

    @AfterEach
    void releasePorts() {
        ports.close();
    }

    private CairnPeer.Builder peer(String name, String data) {
        CairnPeer.Builder builder = CairnPeer.builder(name, directory.resolve(data))
                .setting("election-timeout", "200ms")
                .metrics(registry);
        ports.addresses(List.of(name)).get(name).forEach(builder::setting);
        return builder;
    }

    @Test
    void shouldShowTheSameMetricsAfterARestartAndLeaveOnlyThoseOfTheApplication() throws Exception {
        registry.counter("orders").inc();
        registry.timer("etcd_server_has_leader");
        CairnPeer.Builder builder = peer("n1", "n1");
        for (int start = 0; start < 2; start++) {
            Map<String, Metric> seen;
            try (CairnPeer peer = builder.start()) {
                peer.awaitReady(Await.LONG);
                assertSame(registry, peer.metrics());
                http(peer, "/v3/kv/put", "{\"key\":\"YQ==\"}");

                assertTrue(registry.getTimers().get(FSYNCS).getSnapshot().getMedian() > 0);
                assertEquals(
                        true,
                        registry.getGauges()
                                .get("cairn.n1.etcd_server_has_leader")
                                .getValue());
                Await.passes(
                        () -> assertEquals(1, registry.getTimers().get(PUTS).getCount()));
                for (String ofRatis : List.of("server", "log_worker", "leader_election", "state_machine")) {
                    assertTrue(report(registry).contains("cairn.n1.ratis_" + ofRatis), ofRatis);
                }
                String page = http(peer, "/metrics", "");
                assertTrue(page.contains("\netcd_disk_wal_fsync_duration_seconds_bucket{"), page);
                assertFalse(page.contains("orders"));
                seen = Map.copyOf(registry.getMetrics());
            }
            assertEquals(Set.of("orders", "etcd_server_has_leader"), registry.getNames());

            // A reporter may have listed the metrics just before the peer closed.
            MetricRegistry late = new MetricRegistry();
            seen.forEach(late::register);
            assertTrue(report(late).contains(FSYNCS));
        }
    }

    @Test
    void shouldKeepPeersApartAndRejectASecondOfTheSameName() throws Exception {
        try (CairnPeer first = peer("n1", "a").start()) {
            first.awaitReady(Await.LONG);
            try (CairnPeer second = peer("n2", "b").start()) {
                second.awaitReady(Await.LONG);
                assertTrue(registry.getTimers().containsKey(FSYNCS.replace("n1", "n2")));
                assertEquals(
                        1,
                        http(first, "/metrics", "")
                                .lines()
                                .filter(line -> line.startsWith("etcd_disk_wal_fsync_duration_seconds_count"))
                                .count());
            }
            assertTrue(registry.getNames().stream().allMatch(name -> name.startsWith("cairn.n1.")));

            String refusal = assertThrows(IllegalStateException.class, peer("n1", "c")::start)
                    .getMessage();

            assertTrue(refusal.startsWith("the metric registry already has metrics named cairn.n1.*"), refusal);
            assertTrue(registry.getTimers().containsKey(FSYNCS));
        }
    }

    @Test
    void shouldSurviveAFailedStartAndAListenerThatThrows() throws Exception {
        AtomicBoolean fatal = new AtomicBoolean(true);
        registry.addListener(new MetricRegistryListener.Base() {
            @Override
            public void onTimerAdded(String name, Timer timer) {
                if (name.equals(PUTS)) {
                    if (fatal.getAndSet(false)) {
                        throw new NoClassDefFoundError("fails the start when most metrics exist");
                    }
                    throw new IllegalStateException("a bug in the program");
                }
            }
        });
        CairnPeer.Builder builder = peer("n1", "n1");

        assertThrows(NoClassDefFoundError.class, builder::start);
        assertEquals(Set.of(), registry.getNames());

        try (CairnPeer peer = builder.start()) {
            peer.awaitReady(Await.LONG);
            assertTrue(registry.getTimers().get(FSYNCS).getCount() > 0);
        }
    }

    private static String report(MetricRegistry registry) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (ConsoleReporter reporter = ConsoleReporter.forRegistry(registry)
                .outputTo(new PrintStream(out, true, StandardCharsets.UTF_8))
                .build()) {
            reporter.report();
            return out.toString(StandardCharsets.UTF_8);
        }
    }

    /** A GET if the body is empty. */
    private static String http(CairnPeer peer, String path, String body) throws IOException {
        URLConnection call =
                URI.create("http://" + peer.endpoints().get(0) + path).toURL().openConnection();
        if (!body.isEmpty()) {
            call.setDoOutput(true);
            call.getOutputStream().write(body.getBytes(StandardCharsets.UTF_8));
        }
        try (InputStream in = call.getInputStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
