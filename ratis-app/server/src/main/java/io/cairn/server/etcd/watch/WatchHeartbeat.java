package io.cairn.server.etcd.watch;

import io.cairn.common.concurrent.PooledScheduler;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.common.concurrent.TimerScheduler;
import io.cairn.consensus.Consensus;
import java.time.Duration;

/**
 * Periodically requests a read index from the leader while this peer has watches. The leader sends entries and commits
 * without delay only to peers that have recently requested a read index.
 */
public final class WatchHeartbeat implements AutoCloseable {
    /** The interval between requests. It is less than half of the time for which the leader remembers a request. */
    private static final Duration INTERVAL = Duration.ofSeconds(1);

    private final Scheduler timer = new TimerScheduler();
    private final Scheduler requests = new PooledScheduler("watch-heartbeat");

    public WatchHeartbeat(Consensus consensus, WatchPump watches) {
        timer.every(INTERVAL, () -> {
            if (watches.watches() > 0 && consensus.replica().raft().leader() != 0) {
                requests.execute(() -> consensus.fresh(INTERVAL));
            }
        });
    }

    @Override
    public void close() {
        timer.close();
        requests.close();
    }
}
