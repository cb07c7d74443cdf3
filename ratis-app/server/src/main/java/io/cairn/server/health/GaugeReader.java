package io.cairn.server.health;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.cairn.consensus.metrics.MetricName;
import java.util.OptionalDouble;

/** Reads the values that a peer exposes only as metrics, and not in its status. Thread-safe. */
public record GaugeReader(MetricRegistry metrics) {
    /** Returns the bytes that count against the quota; 0 before the store is open. */
    public long usedBytes() {
        return (long) read("etcd_mvcc_db_total_size_in_use_in_bytes").orElse(0);
    }

    /** Returns the quota; 0 before the store is open. */
    public long quotaBytes() {
        return (long) read("etcd_server_quota_backend_bytes").orElse(0);
    }

    /**
     * Returns the days until the certificate of the port ({@code client} or {@code peer}) expires; empty if the port
     * has no TLS.
     */
    public OptionalDouble certificateDaysLeft(String port) {
        return read(MetricName.of("cairn_certificate_days_left", "port", port));
    }

    boolean isCertificateDue(String port) {
        return read(MetricName.of("cairn_certificate_due", "port", port)).orElse(0) == 1;
    }

    boolean hasTlsReloadFailed(String port) {
        return read(MetricName.of("cairn_tls_reload_failed", "port", port)).orElse(0) == 1;
    }

    private OptionalDouble read(String name) {
        return metrics.getMetrics().get(name) instanceof Gauge<?> gauge && gauge.getValue() instanceof Number number
                ? OptionalDouble.of(number.doubleValue())
                : OptionalDouble.empty();
    }
}
