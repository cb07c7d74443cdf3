package io.cairn.explorer;

import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import java.util.concurrent.TimeUnit;

/**
 * The metrics of a peer, as a way into each fsync of its Raft log. Ratis reports the duration of an fsync on the thread
 * that writes the log, before it counts the entries as durable. To the peer, a report that blocks is an fsync that blocks.
 */
final class SyncInterceptor extends MetricRegistry {
    private static final String SYNC_METRIC = "etcd_disk_wal_fsync_duration_seconds";

    private final Runnable duringSync;

    SyncInterceptor(Runnable duringSync) {
        this.duringSync = duringSync;
    }

    @Override
    public Timer timer(String name, MetricSupplier<Timer> supplier) {
        Timer timer = super.timer(name, supplier);
        if (!name.startsWith(SYNC_METRIC)) {
            return timer;
        }
        return new Timer() {
            @Override
            public void update(long duration, TimeUnit unit) {
                long began = System.nanoTime();
                duringSync.run();
                timer.update(unit.toNanos(duration) + System.nanoTime() - began, TimeUnit.NANOSECONDS);
            }
        };
    }
}
