package io.cairn.system.stability;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.MetricRegistry;
import io.cairn.client.DropwizardObserver;
import io.cairn.consensus.metrics.MetricFamily;
import io.cairn.testkit.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Compares the reference page, the alert rules, the dashboard and the client with the table {@link MetricFamily}. */
class MetricsReferenceTest {
    private static final Path PAGE = Checkout.ROOT.resolve("docs/reference/metrics.md");
    private static final Path EXPECTED_PAGE = Checkout.ROOT.resolve("target/metrics.md");
    private static final String MARKER =
            "<!-- MetricsReferenceTest generates the rest of this page from MetricFamily. -->\n";
    private static final Pattern METRIC_OR_LABEL = Pattern.compile("\\b(cairn|etcd|grpc|process|jvm|ratis)_\\w+");

    private static final List<Section> SECTIONS = List.of(
            new Section("Cairn", "cairn_.*"),
            new Section("Compatible with etcd", "(etcd|grpc)_.*"),
            new Section("Process and JVM", "(process|jvm)_.*"),
            new Section("Java client", "cairn\\..*"));

    /** A section of the page, which lists the metrics whose names match the pattern. */
    private record Section(String title, String pattern) {
        String text() {
            return Stream.of(MetricFamily.values())
                    .filter(family -> family.metricName().matches(pattern))
                    .map(Section::row)
                    .collect(Collectors.joining(
                            "",
                            "\n## " + title + "\n\n| Name | Type | Labels | Description |\n|---|---|---|---|\n",
                            ""));
        }

        private static String row(MetricFamily family) {
            String labels = family.labels().isEmpty() ? "" : "`" + String.join(", ", family.labels()) + "`";
            return "| `%s` | %s | %s | %s |\n"
                    .formatted(family.metricName(), family.type().label(), labels, family.help());
        }
    }

    @Test
    void shouldListEveryMetricOnTheReferencePage() throws IOException {
        String page = Files.readString(PAGE);
        String expected = page.substring(0, page.indexOf(MARKER) + MARKER.length())
                + SECTIONS.stream().map(Section::text).collect(Collectors.joining());
        Files.createDirectories(EXPECTED_PAGE.getParent());
        Files.writeString(EXPECTED_PAGE, expected);

        assertThat(PAGE).as("to update the page: cp %s %s", EXPECTED_PAGE, PAGE).hasContent(expected);
        assertThat(MetricFamily.values()).allSatisfy(family -> assertThat(page).contains(Section.row(family)));
    }

    @Test
    void shouldUseOnlyMetricsOfTheTableInAlertsAndTheDashboard() throws IOException {
        Set<String> known = Stream.of(MetricFamily.values())
                .flatMap(family -> Stream.concat(sampleNames(family), family.labels().stream()))
                .collect(Collectors.toSet());
        try (Stream<Path> files = Files.list(Checkout.ROOT.resolve("conf/monitoring"))) {
            for (Path file : files.toList()) {
                assertThat(METRIC_OR_LABEL
                                .matcher(Files.readString(file))
                                .results()
                                .map(MatchResult::group))
                        .as(file.toString())
                        .isNotEmpty()
                        .isSubsetOf(known);
            }
        }
    }

    @Test
    void shouldRecordTheCallsOfTheClientUnderTheNameInTheTable() {
        MetricRegistry registry = new MetricRegistry();
        new DropwizardObserver(registry).ended("KV/Put", "OK", Duration.ZERO);

        assertThat(registry.getNames()).containsExactly(MetricFamily.CLIENT_CALLS.metricName() + ".KV.Put.OK");
    }

    static Stream<String> sampleNames(MetricFamily family) {
        return family.type() == MetricFamily.Type.HISTOGRAM
                ? Stream.of("_bucket", "_sum", "_count").map(suffix -> family.metricName() + suffix)
                : Stream.of(family.metricName());
    }
}
