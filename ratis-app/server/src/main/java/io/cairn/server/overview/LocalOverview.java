package io.cairn.server.overview;

import com.codahale.metrics.MetricRegistry;
import io.cairn.api.admin.CallDurations;
import io.cairn.api.admin.PeerOverview;
import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.consensus.metrics.BucketTimer;
import io.cairn.consensus.metrics.MetricFamily;
import io.cairn.server.health.GaugeReader;
import io.cairn.server.health.HealthRules;
import io.cairn.server.machine.MachineMetrics;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * This peer's overview, available without authentication. Built only from its status and metrics, so that it reveals no
 * more than they do. Thread-safe; accesses the disk.
 */
public final class LocalOverview implements Supplier<PeerOverview> {
    private static final List<String> READS = List.of("etcdserverpb.KV/Range", "cairn.v1.Machine/Query");
    private static final List<String> WRITES = List.of(
            "etcdserverpb.KV/Put",
            "etcdserverpb.KV/DeleteRange",
            "etcdserverpb.KV/Txn",
            "cairn.v1.Session/Put",
            "cairn.v1.Session/DeleteRange",
            "cairn.v1.Session/Txn",
            "cairn.v1.Log/Append",
            "cairn.v1.Machine/Submit",
            "cairn.v1.Machine/SubmitAll");
    private static final List<String> PORTS = List.of("client", "peer");
    private static final double MICROS_PER_SECOND = 1e6;

    private final Supplier<PeerStatusResponse> status;
    private final MetricRegistry registry;
    private final MachineMetrics machine;

    public LocalOverview(Supplier<PeerStatusResponse> status, MetricRegistry registry, MachineMetrics machine) {
        this.machine = machine;
        this.status = status;
        this.registry = registry;
    }

    @Override
    public PeerOverview get() {
        GaugeReader gauges = new GaugeReader(registry);
        PeerStatusResponse own = status.get();
        PeerOverview.Builder overview = PeerOverview.newBuilder()
                .setStatus(own)
                .setDbInUseBytes(HealthRules.isDiskStalled(own) ? 0 : gauges.usedBytes())
                .setDbMaxBytes(gauges.quotaBytes())
                .setUptimeMs(ManagementFactory.getRuntimeMXBean().getUptime())
                .setReads(durations(READS))
                .setWrites(durations(WRITES));
        for (String port : PORTS) {
            gauges.certificateDaysLeft(port).ifPresent(days -> overview.putCertificateDaysLeft(port, days));
        }
        machine.overview().ifPresent(overview::setMachine);
        return overview.build();
    }

    /**
     * Returns the combined latencies of these unary methods; empty if none is served yet. All their timers have the
     * same buckets.
     */
    private CallDurations durations(List<String> methods) {
        List<BucketTimer> timers = new ArrayList<>();
        for (String method : methods) {
            String[] parts = method.split("/", 2);
            String name = MetricFamily.GRPC_SERVER_HANDLING_SECONDS.series("unary", parts[0], parts[1]);
            if (registry.getMetrics().get(name) instanceof BucketTimer timer) {
                timers.add(timer);
            }
        }
        if (timers.isEmpty()) {
            return CallDurations.getDefaultInstance();
        }
        CallDurations.Builder sum = CallDurations.newBuilder();
        BucketTimer first = timers.get(0);
        for (int i = 0; i <= first.buckets(); i++) {
            int bucket = i;
            sum.addCounts(
                    timers.stream().mapToLong(timer -> timer.countIn(bucket)).sum());
            if (i < first.buckets()) {
                sum.addUpToMicros(Math.round(first.boundSeconds(i) * MICROS_PER_SECOND));
            }
        }
        double seconds = timers.stream().mapToDouble(BucketTimer::sumSeconds).sum();
        return sum.setTotalMicros(Math.round(seconds * MICROS_PER_SECOND)).build();
    }
}
