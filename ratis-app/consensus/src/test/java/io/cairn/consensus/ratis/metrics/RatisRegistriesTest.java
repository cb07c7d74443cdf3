package io.cairn.consensus.ratis.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.ratis.metrics.LongCounter;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.metrics.Timekeeper;
import org.junit.jupiter.api.Test;

class RatisRegistriesTest {
    private static final MetricRegistryInfo SERVER = info("n1@group-1B", "ratis", "server");
    private static final MetricRegistryInfo APPENDER = info("n1@group-1B", "ratis", "log_appender");
    private static final MetricRegistryInfo NETWORK = info("n1", "etcd", "network_peer");

    private final RatisRegistries registries = new RatisRegistries();

    @Test
    void shouldExportOnlyThePeersOwnMetricsUntilRatisReleasesThem() throws Exception {
        RatisRegistries global = assertInstanceOf(RatisRegistries.class, MetricRegistries.global());
        MetricRegistryInfo own = info("00000000000e4901@group-1B", "ratis", "server");
        MetricRegistry target = new MetricRegistry();
        AutoCloseable export = RatisRegistries.export(0xe4901, target);
        try (export) {
            global.create(own).counter("numInstallSnapshot").inc();
            global.create(SERVER).counter("numInstallSnapshot").inc();
            global.remove(SERVER);

            assertEquals(
                    Set.of("ratis_server_numInstallSnapshot{peer=\"00000000000e4901\",group=\"group-1B\"}"),
                    target.getNames());
            global.remove(own);
            assertEquals(Set.of(), target.getNames());
        }
    }

    @Test
    void shouldKeepARegistryUntilItsLastReferenceIsRemoved() {
        List<String> events = new ArrayList<>();
        registries.addReporterRegistration(registry -> events.add("start"), registry -> events.add("stop"));
        RatisMetricRegistry first = registries.create(SERVER);
        assertSame(first, registries.create(info("n1@group-1B", "ratis", "server")));
        assertSame(first, registries.get(SERVER).orElseThrow());
        assertFalse(registries.remove(SERVER));
        assertEquals(1, registries.getMetricRegistries().size());
        assertTrue(registries.remove(SERVER));
        assertTrue(registries.get(SERVER).isEmpty());
        assertEquals(List.of("start", "stop"), events);
    }

    @Test
    void shouldTurnIdsIntoLabels() {
        String group = "peer=\"n1\",group=\"group-1B\"";
        assertEquals("ratis_server_retryCacheHitRate{" + group + "}", RatisMetricNames.of(SERVER, "retryCacheHitRate"));
        assertEquals(
                "ratis_server_follower_append_entry_latency_seconds{" + group + "}",
                RatisMetricNames.timer(SERVER, "follower_append_entry_latency"));
        assertEquals(
                "ratis_server_peerCommitIndex{" + group + ",follower=\"n2\"}",
                RatisMetricNames.of(SERVER, "n2_peerCommitIndex"));
        assertEquals(
                "ratis_server_lastHeartbeatElapsedTime{" + group + ",follower=\"n2\"}",
                RatisMetricNames.of(SERVER, "n2_lastHeartbeatElapsedTime"));
        assertEquals(
                "ratis_log_appender_match_index{" + group + ",follower=\"n_2\"}",
                RatisMetricNames.of(APPENDER, "follower_n_2_match_index"));
        assertEquals(
                "etcd_network_peer_round_trip_time_seconds{peer=\"n1\",To=\"n2\"}",
                RatisMetricNames.timer(NETWORK, "n2_round_trip_time"));
        assertEquals(
                "etcd_network_peer_sent_failures_total{peer=\"n1\"}",
                RatisMetricNames.of(NETWORK, "sent_failures_total"));
    }

    @Test
    void shouldKeepTheCountersAndGaugesOfRatisButNotItsTimers() {
        RatisRegistry registry = (RatisRegistry) registries.create(SERVER);
        registry.timer("flushTime").time().stop();
        LongCounter counter = registry.counter("flushCount");
        counter.inc(5);
        registry.counter("flushCount").dec(2);
        assertEquals(3, counter.getCount());
        registry.gauge("queue", () -> () -> 17);
        registry.gauge("queue", () -> () -> 18);
        MetricRegistry metrics = registry.metrics();
        String labels = "{peer=\"n1\",group=\"group-1B\"}";
        assertEquals(Map.of(), metrics.getTimers());
        assertEquals(3, metrics.counter("ratis_server_flushCount" + labels).getCount());
        assertEquals(17, metrics.getGauges().get("ratis_server_queue" + labels).getValue());
    }

    @Test
    void shouldForgetWhatRatisRemoves() {
        RatisRegistry registry = (RatisRegistry) registries.create(NETWORK);
        Timekeeper timer = registry.timer("n2_round_trip_time");
        assertSame(timer, registry.timer("n2_round_trip_time"));
        timer.time().stop();
        assertEquals(
                List.of(1L),
                registry.metrics().getTimers().values().stream()
                        .map(Timer::getCount)
                        .toList());
        registry.counter("flushCount");
        registry.gauge("queue", () -> () -> 17);
        assertTrue(registry.remove("n2_round_trip_time"));
        assertTrue(registry.remove("flushCount"));
        assertTrue(registry.remove("queue"));
        assertFalse(registry.remove("queue"));
        assertTrue(registry.metrics().getMetrics().isEmpty());
        registry.counter("flushCount").inc();
        assertEquals(1, registry.metrics().getCounters().size());
    }

    @Test
    void shouldRejectReportersOfItsOwn() {
        assertThrows(UnsupportedOperationException.class, registries::enableJmxReporter);
    }

    private static MetricRegistryInfo info(String prefix, String application, String component) {
        return new MetricRegistryInfo(prefix, application, component, "description");
    }
}
