package io.cairn.etcd.metrics;

import com.codahale.metrics.Metric;
import com.codahale.metrics.MetricRegistry;
import io.cairn.log.metrics.BucketTimer;
import io.cairn.log.metrics.MetricName;
import java.util.ArrayList;
import java.util.List;

/**
 * Latencies of the calls this peer has served, aggregated over several methods.
 *
 * @param upToMicros upper bounds of the buckets, ascending; empty when none of the methods is served yet
 * @param counts calls in each bucket, followed by the overflow count
 * @param totalMicros total duration of all calls
 */
public record CallTimes(List<Long> upToMicros, List<Long> counts, long totalMicros) {
    private static final double MICROS_PER_SECOND = 1e6;

    public CallTimes {
        upToMicros = List.copyOf(upToMicros);
        counts = List.copyOf(counts);
    }

    /** Reads {@code grpc_server_handling_seconds} for these unary methods. Thread-safe. */
    public static CallTimes of(MetricRegistry registry, String service, String... methods) {
        List<BucketTimer> found = new ArrayList<>();
        for (String method : methods) {
            Metric metric = registry.getMetrics().get(nameOf(service, method));
            if (metric instanceof BucketTimer timer) {
                found.add(timer);
            }
        }
        return found.isEmpty() ? new CallTimes(List.of(), List.of(), 0) : sum(found);
    }

    /** The metric name for a unary method's latencies. */
    public static String nameOf(String service, String method) {
        return MetricName.of(
                "grpc_server_handling_seconds", "grpc_type", "unary", "grpc_service", service, "grpc_method", method);
    }

    /** All have the same bounds. */
    private static CallTimes sum(List<BucketTimer> all) {
        BucketTimer first = all.get(0);
        List<Long> bounds = new ArrayList<>();
        List<Long> counts = new ArrayList<>();
        for (int i = 0; i <= first.buckets(); i++) {
            int bucket = i;
            counts.add(all.stream().mapToLong(b -> b.countIn(bucket)).sum());
            if (i < first.buckets()) {
                bounds.add(micros(first.boundSeconds(i)));
            }
        }
        return new CallTimes(
                bounds,
                counts,
                micros(all.stream().mapToDouble(BucketTimer::sumSeconds).sum()));
    }

    private static long micros(double seconds) {
        return Math.round(seconds * MICROS_PER_SECOND);
    }
}
