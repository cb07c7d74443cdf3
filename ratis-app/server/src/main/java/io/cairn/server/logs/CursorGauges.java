package io.cairn.server.logs;

import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.cairn.api.log.CursorState;
import io.cairn.common.concurrent.PooledScheduler;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.metrics.MetricFamily;
import io.cairn.server.rpc.Reads;
import io.cairn.store.View;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Maintains a set of gauges for each cursor name. Metrics are available without a login, so the gauges do not reveal
 * log names. If several cursors have the same name, their gauges show the highest value.
 */
public final class CursorGauges implements AutoCloseable {
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    private final MetricRegistry registry;
    private final Reads reads;
    private final CursorLags lags;
    private final Scheduler scheduler = new PooledScheduler("cursor-gauges");
    private volatile Map<String, Long> values = Map.of();

    public CursorGauges(MetricRegistry registry, Reads reads, CursorLags lags) {
        this.registry = registry;
        this.reads = reads;
        this.lags = lags;
    }

    public void start() {
        scheduler.every(INTERVAL, this::refresh);
    }

    private void refresh() {
        Map<String, Long> before = values;
        try (View view = reads.local()) {
            values = measure(view);
        } catch (UnavailableException noState) {
            return;
        }
        before.keySet().stream().filter(name -> !values.containsKey(name)).forEach(registry::remove);
        values.keySet().stream()
                .filter(name -> !before.containsKey(name))
                .forEach(name -> registry.<Gauge<Long>>register(name, () -> values.getOrDefault(name, 0L)));
    }

    private Map<String, Long> measure(View view) {
        Map<String, Long> measured = new HashMap<>();
        for (CursorLag lag : lags.of(view, cursor -> true)) {
            long ageMillis = lag.oldestMillis() == 0 ? 0 : System.currentTimeMillis() - lag.oldestMillis();
            CursorState state = CursorHealth.of(lag).state();
            Map.of(
                            MetricFamily.CURSOR_LAG_RECORDS,
                            lag.records(),
                            MetricFamily.CURSOR_LAG_SECONDS,
                            TimeUnit.MILLISECONDS.toSeconds(Math.max(0, ageMillis)),
                            MetricFamily.CURSOR_STALLED_SECONDS,
                            lag.stalled().toSeconds(),
                            MetricFamily.CURSOR_DEAD_LETTERS,
                            lag.deadLetters(),
                            MetricFamily.CURSOR_BLOCKED,
                            state == CursorState.BLOCKED ? 1L : 0L,
                            MetricFamily.CURSOR_NEEDS_RESET,
                            state == CursorState.NEEDS_RESET ? 1L : 0L)
                    .forEach((metric, value) ->
                            measured.merge(metric.series(lag.id().name()), value, Math::max));
            if (lag.queue() != null) {
                measured.merge(
                        MetricFamily.QUEUE_WITHOUT_WORKERS.series(lag.id().name()),
                        state == CursorState.NO_WORKERS ? 1L : 0L,
                        Math::max);
                measured.merge(
                        MetricFamily.QUEUE_JOBS_IN_FLIGHT.series(lag.id().name()),
                        (long) lag.queue().inFlight(),
                        Math::max);
                measured.merge(
                        MetricFamily.QUEUE_JOBS_WAITING.series(lag.id().name()),
                        lag.queue().waiting(),
                        Math::max);
            }
        }
        return measured;
    }

    @Override
    public void close() {
        scheduler.close();
    }
}
