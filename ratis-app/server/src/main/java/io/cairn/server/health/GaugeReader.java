package io.cairn.server.health;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.cairn.consensus.metrics.MetricFamily;
import java.util.OptionalDouble;

/** Reads the values that a peer exposes only as metrics, and not in its status. Thread-safe. */
public record GaugeReader(MetricRegistry metrics) {
    /** Returns the bytes that count against the quota; 0 before the store is open. */
    public long usedBytes() {
        return (long) read(MetricFamily.ETCD_MVCC_DB_TOTAL_SIZE_IN_USE_IN_BYTES.series())
                .orElse(0);
    }

    /** Returns the quota; 0 before the store is open. */
    public long quotaBytes() {
        return (long)
                read(MetricFamily.ETCD_SERVER_QUOTA_BACKEND_BYTES.series()).orElse(0);
    }

    /**
     * Returns the days until the certificate of the port ({@code client} or {@code peer}) expires; empty if the port
     * has no TLS.
     */
    public OptionalDouble certificateDaysLeft(String port) {
        return read(MetricFamily.CERTIFICATE_DAYS_LEFT.series(port));
    }

    boolean isCertificateDue(String port) {
        return read(MetricFamily.CERTIFICATE_DUE.series(port)).orElse(0) == 1;
    }

    boolean hasTlsReloadFailed(String port) {
        return read(MetricFamily.TLS_RELOAD_FAILED.series(port)).orElse(0) == 1;
    }

    private OptionalDouble read(String name) {
        return metrics.getMetrics().get(name) instanceof Gauge<?> gauge && gauge.getValue() instanceof Number number
                ? OptionalDouble.of(number.doubleValue())
                : OptionalDouble.empty();
    }
}
