package io.cairn.server.health;

import com.codahale.metrics.CachedGauge;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.cairn.api.admin.Finding;
import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.consensus.metrics.MetricFamily;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** The gauges that are read from a peer's status. */
public final class StatusGauges {
    /**
     * How long the findings are cached. A scrape reads the gauges of all rules, and computing the status accesses the
     * disk.
     */
    private static final Duration SCRAPE_CACHE_TIME = Duration.ofMillis(200);

    private StatusGauges() {}

    /**
     * Adds the gauge {@code cairn_finding} for each rule. It is 1 while the status has a finding for the rule, and NaN
     * while the peer cannot evaluate the rule. Prometheus ignores NaN when it computes the minimum over all peers. Also
     * adds the gauges of the clocks and of a learner's lag.
     */
    public static void register(MetricRegistry metrics, Supplier<PeerStatusResponse> status) {
        Gauge<PeerStatusResponse> cached = new CachedGauge<>(SCRAPE_CACHE_TIME.toMillis(), TimeUnit.MILLISECONDS) {
            @Override
            protected PeerStatusResponse loadValue() {
                return status.get();
            }
        };
        metrics.<Gauge<Double>>register(
                MetricFamily.CLOCK_SKEW_SECONDS.series(),
                () -> cached.getValue().getClockSkewMs() / 1e3);
        metrics.<Gauge<Double>>register(
                MetricFamily.TIME_STANDSTILL_SECONDS.series(),
                () -> cached.getValue().getStandstillMs() / 1e3);
        metrics.<Gauge<Double>>register(
                MetricFamily.LEARNER_LAG_SECONDS.series(),
                () -> cached.getValue().getLearnerLagMs() / 1e3);
        for (Rule rule : Rule.values()) {
            Gauge<Double> found = () -> value(rule.label(), cached.getValue());
            metrics.register(MetricFamily.FINDING.series(rule.label()), found);
        }
    }

    private static double value(String rule, PeerStatusResponse status) {
        if (status.getAbstentionsList().contains(rule)) {
            return Double.NaN;
        }
        return status.getFindingsList().stream().map(Finding::getRule).anyMatch(rule::equals) ? 1 : 0;
    }
}
