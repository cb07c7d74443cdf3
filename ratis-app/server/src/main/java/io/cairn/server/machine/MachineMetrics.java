package io.cairn.server.machine;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.cairn.api.admin.MachineCalls;
import io.cairn.api.admin.MachineOverview;
import io.cairn.consensus.metrics.BucketTimer;
import io.cairn.consensus.metrics.MetricFamily;
import io.cairn.statemachine.Rejection;
import io.cairn.store.machine.CallReport;
import io.cairn.store.model.MachineCode;
import io.cairn.store.model.Versions;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The metrics of the state machine's calls and of its active code. The state machine, and through it a client, chooses
 * their labels, so the number of series is bounded. Thread-safe.
 */
public final class MachineMetrics {
    /** The number of names of calls, of rejection codes and of counters, each, that get series of their own. */
    static final int SERIES_MAX = 256;

    /** The label of everything beyond that number. */
    static final String OTHER = "(other)";

    private static final int LABEL_LENGTH_MAX = 100;
    private static final double MICROS_PER_SECOND = 1e6;

    private record Method(CallReport.Kind kind, String name) {
        String kindLabel() {
            return kind.name().toLowerCase(Locale.ROOT);
        }
    }

    private record Calls(Method method, BucketTimer times, Counter failures) {}

    private record Rejected(Method method, String code) {}

    private final MetricRegistry registry;
    private final Map<Method, Calls> calls = new ConcurrentHashMap<>();
    private final Map<Rejected, Counter> rejections = new ConcurrentHashMap<>();
    private final Map<String, Counter> counters = new ConcurrentHashMap<>();
    private volatile MachineOverview active = MachineOverview.getDefaultInstance();

    public MachineMetrics(MetricRegistry registry) {
        this.registry = registry;
    }

    void record(CallReport report) {
        Calls named = series(
                calls,
                new Method(report.kind(), label(report.name())),
                () -> new Method(report.kind(), OTHER),
                this::register);
        named.times().update(report.nanos(), TimeUnit.NANOSECONDS);
        if (report.thrown() instanceof Rejection rejection) {
            Method method = named.method();
            series(
                            rejections,
                            new Rejected(method, label(rejection.code().orElse(""))),
                            () -> new Rejected(method, OTHER),
                            this::register)
                    .inc();
        } else if (report.thrown() != null) {
            named.failures().inc();
        }
        report.counts()
                .forEach((name, amount) -> series(
                                counters,
                                name,
                                () -> OTHER,
                                key -> registry.counter(MetricFamily.MACHINE_COUNTED_TOTAL.series(key)))
                        .inc(amount));
    }

    private static String label(String text) {
        return text.length() > LABEL_LENGTH_MAX ? OTHER : text;
    }

    private <K, M> M series(Map<K, M> known, K key, Supplier<K> overflow, Function<K, M> register) {
        M metric = known.get(key);
        if (metric != null) {
            return metric;
        }
        synchronized (this) {
            return known.computeIfAbsent(known.size() < SERIES_MAX ? key : overflow.get(), register);
        }
    }

    private Calls register(Method method) {
        return new Calls(
                method,
                registry.register(
                        MetricFamily.MACHINE_CALL_SECONDS.series(method.kindLabel(), method.name()),
                        BucketTimer.forCalls()),
                registry.counter(MetricFamily.MACHINE_FAILURES_TOTAL.series(method.kindLabel(), method.name())));
    }

    private Counter register(Rejected rejected) {
        Method method = rejected.method();
        return registry.counter(
                MetricFamily.MACHINE_REJECTIONS_TOTAL.series(method.kindLabel(), method.name(), rejected.code()));
    }

    /** @param stored null if the state machine is embedded */
    synchronized void show(Versions.Machine machine, @Nullable MachineCode stored) {
        MachineOverview next = MachineOverview.newBuilder()
                .setName(machine.name())
                .setVersion(machine.version())
                .setChecksum(stored == null ? "" : MachineCode.abbreviate(stored.checksum()))
                .build();
        if (!next.equals(active)) {
            registry.remove(seriesOf(active));
            registry.<Gauge<Long>>register(seriesOf(next), () -> 1L);
            active = next;
        }
    }

    private static String seriesOf(MachineOverview code) {
        return MetricFamily.MACHINE_CODE.series(code.getName(), String.valueOf(code.getVersion()), code.getChecksum());
    }

    /** Returns the same figures for the status page, or nothing if no state machine has been activated. */
    public Optional<MachineOverview> overview() {
        MachineOverview.Builder overview = active.toBuilder();
        Map<Method, MachineCalls.Builder> rows = new HashMap<>();
        calls.forEach((method, named) -> rows.put(
                method,
                overview.addCallsBuilder()
                        .setKind(method.kindLabel())
                        .setName(method.name())
                        .setCalls(named.times().getCount())
                        .setTotalMicros(Math.round(named.times().sumSeconds() * MICROS_PER_SECOND))
                        .setFailures(named.failures().getCount())));
        rejections.forEach((rejected, count) -> Optional.ofNullable(rows.get(rejected.method()))
                .ifPresent(row -> row.putRejections(rejected.code(), count.getCount())));
        counters.forEach((name, count) -> overview.putCounters(name, count.getCount()));
        return Optional.of(overview.build()).filter(known -> known.getVersion() > 0);
    }
}
