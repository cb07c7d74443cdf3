package io.cairn.server.overview;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.Gauge;
import com.google.protobuf.ByteString;
import io.cairn.api.admin.CallDurations;
import io.cairn.api.admin.PeerOverview;
import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.api.etcd.PutRequest;
import io.cairn.api.etcd.RangeRequest;
import io.cairn.consensus.metrics.MetricName;
import io.cairn.server.machine.MachineMetrics;
import io.cairn.server.rpc.FakePeer;
import io.cairn.server.rpc.TestServer;
import io.cairn.store.model.Outcome;
import io.cairn.testkit.Await;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Uses the metrics of a real client port. */
class LocalOverviewIT {
    private static final ByteString KEY = ByteString.copyFromUtf8("k");

    private final TestServer server = new TestServer();
    private final PeerStatusResponse status =
            PeerStatusResponse.newBuilder().setName("n1").build();
    private final LocalOverview overview =
            new LocalOverview(() -> status, server.registry, new MachineMetrics(server.registry));

    @AfterEach
    void stop() {
        server.close();
    }

    private static long calls(CallDurations durations) {
        return durations.getCountsList().stream().mapToLong(Long::longValue).sum();
    }

    @Test
    void shouldCountAndTimeCallsForKeys() {
        server.peer.respondWith(new Outcome.Put(FakePeer.REVISION, null));
        server.kv().put(PutRequest.newBuilder().setKey(KEY).build());
        server.kv().put(PutRequest.newBuilder().setKey(KEY).build());
        server.kv().range(RangeRequest.newBuilder().setKey(KEY).build());
        // A client gets its response slightly before the call is counted.
        Await.until(
                "all are counted",
                () -> calls(overview.get().getWrites()) == 2
                        && calls(overview.get().getReads()) == 1);
        CallDurations writes = overview.get().getWrites();
        assertEquals(writes.getUpToMicrosCount() + 1, writes.getCountsCount());
        assertTrue(writes.getTotalMicros() > 0);
    }

    @Test
    void shouldReportDaysUntilCertificatesExpire() {
        Gauge<Object> days = () -> 12.5;
        server.registry.register(MetricName.of("cairn_certificate_days_left", "port", "peer"), days);
        Gauge<Object> quota = () -> 1L << 33;
        server.registry.register("etcd_server_quota_backend_bytes", quota);
        PeerOverview received = overview.get();
        assertEquals(Map.of("peer", 12.5), received.getCertificateDaysLeftMap());
        assertEquals(1L << 33, received.getDbMaxBytes());
        assertEquals(status, received.getStatus());
    }
}
