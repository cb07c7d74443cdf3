package io.cairn.explorer;

import com.codahale.metrics.MetricRegistry;
import com.codahale.metrics.Timer;
import java.util.concurrent.TimeUnit;

/**
 * A metric registry that intercepts each fsync of a peer's Raft log. Ratis reports the duration of an fsync on the
 * thread that writes the Raft log, before it counts the entries as durable. Blocking that report therefore has the same
 * effect on the peer as a blocked fsync.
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
