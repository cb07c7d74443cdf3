package io.cairn.consensus.ratis.metrics;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import io.cairn.consensus.metrics.BucketTimer;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.ratis.metrics.LongCounter;
import org.apache.ratis.metrics.MetricRegistryInfo;
import org.apache.ratis.metrics.RatisMetricRegistry;
import org.apache.ratis.metrics.Timekeeper;

/**
 * One of Ratis' metric registries, as a part of a Dropwizard registry. Ratis records about ten timings per log entry,
 * so only the timers
 * that have an equivalent in etcd measure anything.
 */
final class RatisRegistry implements RatisMetricRegistry {
    private static final Timekeeper.Context UNTIMED = () -> 0;

    private final MetricRegistry metrics;
    private final MetricRegistryInfo info;
    private final Set<String> gauges = ConcurrentHashMap.newKeySet();
    private final Map<String, Timekeeper> timers = new ConcurrentHashMap<>();
    private final Map<String, LongCounter> counters = new ConcurrentHashMap<>();

    RatisRegistry(MetricRegistryInfo info, MetricRegistry metrics) {
        this.metrics = metrics;
        this.info = info;
    }

    MetricRegistry metrics() {
        return metrics;
    }

    @Override
    public Timekeeper timer(String name) {
        return timers.computeIfAbsent(name, key -> {
            if (!RatisMetricNames.isExported(info, key)) {
                return () -> UNTIMED;
            }
            Timer timer = metrics.timer(
                    RatisMetricNames.timer(info, key),
                    RatisMetricNames.isLogSync(info, key) ? BucketTimer::forDisk : BucketTimer::forCalls);
            return () -> started(timer);
        });
    }

    @Override
    public LongCounter counter(String name) {
        return counters.computeIfAbsent(name, key -> new Count(metrics.counter(RatisMetricNames.of(info, key))));
    }

    /** No-op if the gauge already exists: restarted Ratis components register their gauges again. */
    @Override
    public <T> void gauge(String name, Supplier<Supplier<T>> gaugeSupplier) {
        gauges.add(name);
        metrics.gauge(RatisMetricNames.of(info, name), () -> {
            Supplier<T> value = gaugeSupplier.get();
            Gauge<T> gauge = value::get;
            return gauge;
        });
    }

    @Override
    public boolean remove(String name) {
        gauges.remove(name);
        counters.remove(name);
        boolean removed = metrics.remove(RatisMetricNames.of(info, name));
        return timers.remove(name) != null ? metrics.remove(RatisMetricNames.timer(info, name)) : removed;
    }

    void removeAll() {
        Stream.of(gauges, timers.keySet(), counters.keySet()).forEach(names -> names.forEach(this::remove));
    }

    @Override
    public MetricRegistryInfo getMetricRegistryInfo() {
        return info;
    }

    private static Timekeeper.Context started(Timer timer) {
        long start = System.nanoTime();
        return () -> {
            long nanos = System.nanoTime() - start;
            timer.update(nanos, TimeUnit.NANOSECONDS);
            return nanos;
        };
    }

    private record Count(Counter counter) implements LongCounter {
        @Override
        public void inc(long n) {
            counter.inc(n);
        }

        @Override
        public void dec(long n) {
            counter.dec(n);
        }

        @Override
        public long getCount() {
            return counter.getCount();
        }
    }
}
