package io.cairn.consensus.metrics;

import com.codahale.metrics.Counter;
import com.codahale.metrics.Gauge;
import com.codahale.metrics.MetricRegistry;
import io.cairn.consensus.apply.ApplyTimes;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Metrics reported by a peer's components, some under etcd's names. Thread-safe; cheap. */
public final class ConsensusMetrics implements ApplyTimes {
    private final MetricRegistry registry;
    private final Counter leaderChanges;
    private final BucketTimer storeCommits;
    private final BucketTimer snapshotStalls;
    private final BucketTimer gapsInSnapshots;
    private final BucketTimer otherGaps;

    public ConsensusMetrics(MetricRegistry registry) {
        this.registry = registry;
        leaderChanges = registry.counter(MetricFamily.ETCD_SERVER_LEADER_CHANGES_SEEN_TOTAL.series());
        storeCommits = registry.register(
                MetricFamily.ETCD_DISK_BACKEND_COMMIT_DURATION_SECONDS.series(), BucketTimer.forDisk());
        snapshotStalls =
                registry.register(MetricFamily.SNAPSHOT_MAX_APPLY_DELAY_SECONDS.series(), BucketTimer.forGaps());
        gapsInSnapshots = registry.register(MetricFamily.APPLY_GAP_SECONDS.series("true"), BucketTimer.forGaps());
        otherGaps = registry.register(MetricFamily.APPLY_GAP_SECONDS.series("false"), BucketTimer.forGaps());
    }

    /** Records a leader change. */
    public void leaderChanged() {
        leaderChanges.inc();
    }

    /** Records the longest gap between two applies while a snapshot was taken. */
    public void snapshotTaken(long maxDelayMicros) {
        snapshotStalls.update(maxDelayMicros, TimeUnit.MICROSECONDS);
    }

    @Override
    public void applied(long nanos) {
        storeCommits.update(nanos, TimeUnit.NANOSECONDS);
    }

    @Override
    public void gap(long nanos, boolean snapshot) {
        (snapshot ? gapsInSnapshots : otherGaps).update(nanos, TimeUnit.NANOSECONDS);
    }

    /** Adds a counter whose count is kept elsewhere. */
    public void counter(String name, LongSupplier count) {
        registry.register(name, new ComputedCounter(count));
    }

    /** Adds a gauge in seconds, whose value is kept elsewhere. */
    public void duration(String name, Supplier<Duration> value) {
        registry.register(name, (Gauge<Double>) () -> value.get().toMillis() / (double) TimeUnit.SECONDS.toMillis(1));
    }
}
