package io.cairn.embedded;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.Metric;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import io.cairn.consensus.metrics.MetricName;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A peer's own registry, whose metrics also appear in the application's registry under dotted names. The application's
 * metrics are not copied back, so {@code /metrics} shows only the peer. Thread-safe.
 */
final class MirroredRegistry extends MetricRegistry implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MirroredRegistry.class);

    private static final Pattern LABEL = Pattern.compile("(\\w+)=\"(.*?)\"(?:,|$)");

    /** Characters that may act as separators or wildcards in Graphite, JMX and file names. */
    private static final Pattern UNSAFE = Pattern.compile("[^\\w-]");

    private final MetricRegistry mirror;
    private final String prefix;
    private volatile boolean closed;

    /** @throws IllegalStateException if the application's registry has metrics under this peer's prefix */
    MirroredRegistry(MetricRegistry mirror, String peerName) {
        this.mirror = mirror;
        this.prefix = "cairn." + segment(peerName) + ".";
        if (mirror.getMetrics().keySet().stream().anyMatch(name -> name.startsWith(prefix))) {
            throw new IllegalStateException("the metric registry already has metrics named " + prefix
                    + "*: close the other peer of that name, or pass another registry");
        }
    }

    MetricRegistry mirror() {
        return mirror;
    }

    private static String segment(String text) {
        return UNSAFE.matcher(text).replaceAll("_");
    }

    /**
     * Returns a metric's dotted name. Drops a timer's unit suffix, because reporters choose the unit, and Ratis's peer
     * and group labels, because the prefix identifies the peer.
     */
    private String dotted(String name, Metric metric) {
        String family = MetricName.family(name);
        StringBuilder dotted = new StringBuilder(prefix)
                .append(metric instanceof Timer ? family.replaceFirst("_seconds$", "") : family);
        for (Matcher label = LABEL.matcher(MetricName.labels(name)); label.find(); ) {
            if (!label.group(1).equals("peer") && !label.group(1).equals("group")) {
                dotted.append('.').append(segment(label.group(2)));
            }
        }
        return dotted.toString();
    }

    @Override
    public <T extends Metric> T register(String name, T metric) {
        super.register(name, metric);
        if (!closed) {
            Metric shown = metric instanceof Gauge<?> gauge ? (Gauge<?>) () -> valueOf(gauge) : metric;
            update(name, () -> mirror.register(dotted(name, metric), shown));
        }
        return metric;
    }

    @Override
    public boolean remove(String name) {
        Metric metric = getMetrics().get(name);
        if (metric != null && !closed) {
            update(name, () -> mirror.remove(dotted(name, metric)));
        }
        return super.remove(name);
    }

    /**
     * Returns null if the gauge throws, as it may while the peer starts or closes. The exception would otherwise abort
     * the application's whole metrics report.
     */
    private static @Nullable Object valueOf(Gauge<?> gauge) {
        try {
            return gauge.getValue();
        } catch (RuntimeException unavailable) {
            return null;
        }
    }

    /**
     * Changes the application's registry and catches exceptions, because the registry's listeners run on the peer's
     * threads and must not be able to stop the peer.
     */
    private void update(String name, Runnable change) {
        try {
            change.run();
        } catch (RuntimeException e) {
            LOG.warn("cannot add or remove {} in the application's metric registry: {}", name, e.toString());
        }
    }

    /** Removes the peer's metrics from the application's registry. */
    @Override
    public void close() {
        closed = true;
        getMetrics().forEach((name, metric) -> update(name, () -> mirror.remove(dotted(name, metric))));
    }
}
