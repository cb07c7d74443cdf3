package io.cairn.server.machine;

import static org.assertj.core.api.Assertions.assertThat;

import com.codahale.metrics.MetricRegistry;
import io.cairn.statemachine.Rejection;
import io.cairn.store.machine.CallReport;
import io.cairn.store.model.Versions;
import java.util.Map;
import org.junit.jupiter.api.Test;

class MachineMetricsTest {
    private final MetricRegistry registry = new MetricRegistry();
    private final MachineMetrics metrics = new MachineMetrics(registry);

    @Test
    void shouldBoundTheSeriesWhateverClientsSend() {
        for (int i = 0; i < 10_000; i++) {
            metrics.record(new CallReport(
                    CallReport.Kind.COMMAND, "n" + i, 1, new Rejection("C" + i + ": no"), Map.of("c" + i, 1L)));
        }

        assertThat(registry.getMetrics()).hasSize(4 * (MachineMetrics.SERIES_MAX + 1));
        assertThat(registry.counter("cairn_machine_counted_total{name=\"(other)\"}")
                        .getCount())
                .isEqualTo(10_000 - MachineMetrics.SERIES_MAX);
    }

    @Test
    void shouldShowOnlyTheActiveCode() {
        assertThat(metrics.overview()).isEmpty();
        metrics.show(new Versions.Machine("Bank", 1), null);
        metrics.show(new Versions.Machine("Bank", 2), null);

        assertThat(registry.getNames())
                .containsExactly("cairn_machine_code{name=\"Bank\",version=\"2\",checksum=\"\"}");
        assertThat(metrics.overview().orElseThrow().getVersion()).isEqualTo(2);
    }
}
