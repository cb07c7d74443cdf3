package io.cairn.etcd.metrics;

import com.codahale.metrics.MetricRegistry;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Supplier;

/** The contents of /metrics: the peer's own registry and those of its components, which may come and go. */
public final class MetricsPage {
    private final MetricRegistry own;
    private final List<Supplier<Collection<MetricRegistry>>> others;

    public MetricsPage(MetricRegistry own, List<Supplier<Collection<MetricRegistry>>> others) {
        this.own = own;
        this.others = List.copyOf(others);
    }

    /** Renders the page with {@link PrometheusText}. Thread-safe. */
    public String text() {
        List<MetricRegistry> all = new ArrayList<>();
        all.add(own);
        others.forEach(other -> all.addAll(other.get()));
        return PrometheusText.of(all);
    }
}
