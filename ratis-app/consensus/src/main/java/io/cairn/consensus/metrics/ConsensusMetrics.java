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
    private static final String GAPS = "cairn_apply_gap_seconds";

    private final MetricRegistry registry;
    private final Counter leaderChanges;
    private final BucketTimer storeCommits;
    private final BucketTimer snapshotStalls;
    private final BucketTimer gapsInSnapshots;
    private final BucketTimer otherGaps;

    public ConsensusMetrics(MetricRegistry registry) {
        this.registry = registry;
        leaderChanges = registry.counter("etcd_server_leader_changes_seen_total");
        storeCommits = registry.register("etcd_disk_backend_commit_duration_seconds", BucketTimer.forDisk());
        snapshotStalls = registry.register("cairn_snapshot_max_apply_delay_seconds", BucketTimer.forGaps());
        gapsInSnapshots = registry.register(MetricName.of(GAPS, "snapshot", "true"), BucketTimer.forGaps());
        otherGaps = registry.register(MetricName.of(GAPS, "snapshot", "false"), BucketTimer.forGaps());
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
