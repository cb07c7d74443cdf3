package io.cairn.cli.bench;

import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.cli.text.Json;
import java.time.Duration;
import java.util.List;
import org.HdrHistogram.Histogram;
import org.junit.jupiter.api.Test;

class BenchRecorderTest {
    /**
     * The names of the percentile fields must remain stable. They are computed at run time, so the saved list of stable
     * JSON fields does not cover them.
     */
    @Test
    void shouldNameThePercentilesInJson() {
        Duration second = Duration.ofSeconds(1);
        BenchPlan plan = new BenchPlan(
                BenchPlan.Kind.put, List.of(), 1, 1, second, second, 1, 1, "", 0, false, second, null, null);
        Histogram micros = new Histogram(3);
        micros.recordValue(7);

        String json = Json.text(new BenchRecorder.Result(plan, micros, 0, "").json());

        assertTrue(json.contains("\"p50_micros\":7,\"p90_micros\":7,\"p99_micros\":7,\"p99.9_micros\":7,"), json);
    }
}
