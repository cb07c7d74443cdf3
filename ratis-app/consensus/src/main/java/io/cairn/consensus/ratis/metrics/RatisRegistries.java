package io.cairn.consensus.ratis.metrics;

import com.codahale.metrics.MetricRegistry;
import io.cairn.consensus.ratis.convert.RaftIds;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.apache.ratis.metrics.MetricRegistries;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.util.TimeDuration;

/**
 * Backs Ratis' metric registries with plain Dropwizard ones; Ratis loads it as a service. The default implementation
 * uses shaded Dropwizard types that code outside Ratis cannot read. There is one instance per process. It counts the
 * references to each registry, as Ratis expects. Thread-safe.
 */
public final class RatisRegistries extends MetricRegistries {
    private record Counted(RatisRegistry registry, int references) {}

    private final Map<MetricRegistryInfo, Counted> registries = new ConcurrentHashMap<>();
    private final Map<String, MetricRegistry> targets = new ConcurrentHashMap<>();
    private final List<Consumer<RatisMetricRegistry>> starters = new CopyOnWriteArrayList<>();
    private final List<Consumer<RatisMetricRegistry>> stoppers = new CopyOnWriteArrayList<>();

    /**
     * Puts the metrics that Ratis creates for a peer into a registry, until the result is closed. Does nothing if the
     * application has given Ratis another implementation.
     */
    public static AutoCloseable export(long peerId, MetricRegistry target) {
        String peer = RaftIds.peerId(peerId).toString();
        if (!(MetricRegistries.global() instanceof RatisRegistries ours)) {
            return () -> {};
        }
        // Ratis does not release every registry, and would reuse those of the peer's previous start.
        ours.registries.keySet().removeIf(info -> RatisMetricNames.peer(info).equals(peer));
        ours.targets.put(peer, target);
        return () -> {
            ours.targets.remove(peer, target);
            ours.registries
                    .values()
                    .removeIf(counted -> counted.registry().metrics().equals(target));
        };
    }

    @Override
    public RatisMetricRegistry create(MetricRegistryInfo info) {
        Counted counted = registries.compute(info, (key, old) -> {
            if (old != null) {
                return new Counted(old.registry(), old.references() + 1);
            }
            RatisRegistry registry =
                    new RatisRegistry(info, targets.getOrDefault(RatisMetricNames.peer(info), new MetricRegistry()));
            starters.forEach(starter -> starter.accept(registry));
            return new Counted(registry, 1);
        });
        return counted.registry();
    }

    @Override
    public boolean remove(MetricRegistryInfo info) {
        Counted left = registries.computeIfPresent(info, (key, old) -> {
            if (old.references() > 1) {
                return new Counted(old.registry(), old.references() - 1);
            }
            stoppers.forEach(stopper -> stopper.accept(old.registry()));
            old.registry().removeAll();
            return null;
        });
        return left == null;
    }

    @Override
    public Optional<RatisMetricRegistry> get(MetricRegistryInfo info) {
        return Optional.ofNullable(registries.get(info)).map(Counted::registry);
    }

    @Override
    public Set<MetricRegistryInfo> getMetricRegistryInfos() {
        return Set.copyOf(registries.keySet());
    }

    @Override
    public Collection<RatisMetricRegistry> getMetricRegistries() {
        return registries.values().stream()
                .<RatisMetricRegistry>map(Counted::registry)
                .toList();
    }

    @Override
    public void clear() {
        registries.clear();
    }

    @Override
    public void addReporterRegistration(Consumer<RatisMetricRegistry> starter, Consumer<RatisMetricRegistry> stopper) {
        starters.add(starter);
        stoppers.add(stopper);
    }

    @Override
    public void removeReporterRegistration(
            Consumer<RatisMetricRegistry> starter, Consumer<RatisMetricRegistry> stopper) {
        starters.remove(starter);
        stoppers.remove(stopper);
    }

    /** Unsupported: reporters attach to the registry of a peer. */
    @Override
    public void enableJmxReporter() {
        throw new UnsupportedOperationException("Cairn's metrics are on /metrics, not in JMX");
    }

    /** Unsupported, like {@link #enableJmxReporter}. */
    @Override
    public void enableConsoleReporter(TimeDuration rate) {
        throw new UnsupportedOperationException("Cairn's metrics are on /metrics, not on the console");
    }
}
