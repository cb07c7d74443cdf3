package io.cairn.server.metrics;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.Histogram;
import com.codahale.metrics.Meter;
import com.codahale.metrics.Metric;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Snapshot;
import com.codahale.metrics.Timer;
import io.cairn.common.WarningThrottle;
import io.cairn.consensus.metrics.BucketTimer;
import io.cairn.consensus.metrics.MetricFamily;
import io.cairn.consensus.metrics.MetricName;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Renders Dropwizard registries in Prometheus text format 0.0.4. Metrics with the same name but different labels, from
 * whichever registry, are grouped under one type, as the format demands.
 *
 * <p>The help text and the type come from {@link MetricFamily}. Ratis' metrics are not in that table, so their type is
 * inferred. A counter or gauge is a counter when its name ends in {@code _total}. Meters become counters, and a
 * {@link BucketTimer} becomes a histogram. Other timers (in seconds) and Dropwizard histograms become summaries.
 *
 * <p>Gauges whose value is neither a number nor a boolean, or cannot be read, are left out.
 */
public final class PrometheusText {
    private static final Logger LOG = LoggerFactory.getLogger(PrometheusText.class);
    private static final WarningThrottle FAILURES = new WarningThrottle();
    /** The content type of the HTTP response. */
    public static final String CONTENT_TYPE = "text/plain; version=0.0.4; charset=utf-8";

    private static final double NANOS_PER_SECOND = 1e9;
    private static final double[] QUANTILES = {0.5, 0.95, 0.99};

    private final Map<String, StringBuilder> families = new TreeMap<>();

    private PrometheusText() {}

    public static String of(Collection<MetricRegistry> registries) {
        PrometheusText text = new PrometheusText();
        registries.forEach(registry -> registry.getMetrics().forEach(text::add));
        StringBuilder all = new StringBuilder();
        text.families.values().forEach(all::append);
        return all.toString();
    }

    private void add(String name, Metric metric) {
        String family = MetricName.family(name);
        String labels = MetricName.labels(name);
        if (metric instanceof Counter counter) {
            sample(family(family, typeOf(family)), family, labels, counter.getCount());
        } else if (metric instanceof Gauge<?> gauge) {
            addGauge(family, labels, gauge);
        } else if (metric instanceof Meter meter) {
            String total = family.endsWith("_total") ? family : family + "_total";
            sample(family(total, "counter"), total, labels, meter.getCount());
        } else if (metric instanceof BucketTimer timer) {
            addHistogram(family, labels, timer);
        } else if (metric instanceof Timer timer) {
            String seconds = family.endsWith("_seconds") ? family : family + "_seconds";
            addSummary(seconds, labels, timer.getSnapshot(), timer.getCount(), NANOS_PER_SECOND);
        } else if (metric instanceof Histogram histogram) {
            addSummary(family, labels, histogram.getSnapshot(), histogram.getCount(), 1);
        }
    }

    private void addGauge(String family, String labels, Gauge<?> gauge) {
        Object value = read(family, gauge);
        if (value instanceof Number number) {
            sample(family(family, typeOf(family)), family, labels, number);
        } else if (value instanceof Boolean is) {
            sample(family(family, "gauge"), family, labels, is ? 1 : 0);
        }
    }

    private static String typeOf(String family) {
        return family.endsWith("_total") ? "counter" : "gauge";
    }

    /**
     * Reads a gauge and catches its failure. A failing gauge, such as that of a closing component, must not break the
     * whole page.
     */
    private static Object read(String family, Gauge<?> gauge) {
        try {
            Object value = gauge.getValue();
            return value == null ? "" : value;
        } catch (RuntimeException e) {
            FAILURES.log(LOG::warn, "the metric " + family + " is left out, since reading it failed: " + e);
            return "";
        }
    }

    private void addSummary(String family, String labels, Snapshot snapshot, long count, double unit) {
        StringBuilder out = family(family, "summary");
        for (double quantile : QUANTILES) {
            String with = joined(labels, "quantile=\"" + quantile + "\"");
            sample(out, family, with, snapshot.getValue(quantile) / unit);
        }
        sample(out, family + "_count", labels, count);
    }

    private void addHistogram(String family, String labels, BucketTimer timer) {
        StringBuilder out = family(family, "histogram");
        long upTo = 0;
        for (int i = 0; i < timer.buckets(); i++) {
            upTo += timer.countIn(i);
            String bound = number(timer.boundSeconds(i));
            sample(out, family + "_bucket", joined(labels, "le=\"" + bound + "\""), upTo);
        }
        upTo += timer.countIn(timer.buckets());
        sample(out, family + "_bucket", joined(labels, "le=\"+Inf\""), upTo);
        sample(out, family + "_sum", labels, timer.sumSeconds());
        sample(out, family + "_count", labels, upTo);
    }

    private StringBuilder family(String name, String inferredType) {
        return families.computeIfAbsent(name, first -> new StringBuilder(header(first, inferredType)));
    }

    private static String header(String name, String inferredType) {
        return MetricFamily.named(name)
                .map(known -> "# HELP " + name + " " + known.help() + "\n"
                        + typeLine(name, known.type().label()))
                .orElseGet(() -> typeLine(name, inferredType));
    }

    private static String typeLine(String name, String type) {
        return "# TYPE " + name + " " + type + "\n";
    }

    private static void sample(StringBuilder out, String name, String labels, Number value) {
        out.append(name);
        if (!labels.isEmpty()) {
            out.append('{').append(labels).append('}');
        }
        out.append(' ').append(number(value.doubleValue())).append('\n');
    }

    private static String joined(String labels, String last) {
        return labels.isEmpty() ? last : labels + "," + last;
    }

    /** Formats integers without an exponent, because people read the metrics page too. */
    static String number(double value) {
        if (Double.isInfinite(value)) {
            return value > 0 ? "+Inf" : "-Inf";
        }
        boolean integer = value == Math.rint(value) && Math.abs(value) < 1L << 53;
        return integer ? Long.toString((long) value) : Double.toString(value);
    }
}
