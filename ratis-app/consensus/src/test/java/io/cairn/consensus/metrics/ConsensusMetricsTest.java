package io.cairn.consensus.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.ConsoleReporter;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.MetricRegistryListener;
import com.codahale.metrics.Timer;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The log's latencies as Dropwizard's own listeners and reporters see them. */
class ConsensusMetricsTest {
    private static final String COMMITS = "etcd_disk_backend_commit_duration_seconds";

    private final MetricRegistry registry = new MetricRegistry();

    @Test
    void shouldAnnounceLatenciesToListenersAsTimers() {
        List<String> timers = new ArrayList<>();
        registry.addListener(new MetricRegistryListener.Base() {
            @Override
            public void onTimerAdded(String name, Timer timer) {
                timers.add(name);
            }
        });

        new ConsensusMetrics(registry);

        assertTrue(timers.contains(COMMITS), timers::toString);
    }

    @Test
    void shouldBeReadByAStockReporter() {
        ConsensusMetrics metrics = new ConsensusMetrics(registry);
        for (int millis = 1; millis <= 1000; millis++) {
            metrics.applied(TimeUnit.MILLISECONDS.toNanos(millis));
        }

        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (ConsoleReporter reporter = ConsoleReporter.forRegistry(registry)
                .filter((name, metric) -> name.equals(COMMITS))
                .formattedFor(Locale.ROOT)
                .outputTo(new PrintStream(out, true, StandardCharsets.UTF_8))
                .build()) {
            reporter.report();
        }

        String report = out.toString(StandardCharsets.UTF_8);
        assertEquals(1000, number(report, "count = (\\d+)"));
        assertTrue(number(report, "mean rate = (\\S+) calls/second") > 0, report);
        assertEquals(500, number(report, "median = (\\S+) milliseconds"), 35);
        assertEquals(990, number(report, "99% <= (\\S+) milliseconds"), 70);
    }

    private static double number(String report, String pattern) {
        Matcher found = Pattern.compile(pattern).matcher(report);
        assertTrue(found.find(), () -> pattern + " is not in " + report);
        return Double.parseDouble(found.group(1));
    }
}
