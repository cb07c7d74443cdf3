package io.cairn.consensus.ratis.repair;

import io.cairn.common.concurrent.Scheduler;
import io.cairn.common.concurrent.ThreadScheduler;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.apache.ratis.server.RaftServer.Division;

/** Ratis 3.3.0 may wait forever for an apply thread that has failed. So while a division closes, such a thread is told to end. */
public final class FailedApplyThread {
    /** Only delays a close that follows a fault. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private FailedApplyThread() {}

    /** Call just before the division is closed, and close the result afterwards. */
    public static Scheduler watch(Division division) {
        RatisInternals ratis = RatisInternals.get();
        return watch(() -> ratis.hasApplyFailed(division), () -> ratis.stopFailedApply(division));
    }

    static Scheduler watch(BooleanSupplier failed, Runnable stop) {
        Scheduler timer = new ThreadScheduler("raft-close");
        timer.every(POLL_INTERVAL, () -> {
            if (failed.getAsBoolean()) {
                stop.run();
            }
        });
        return timer;
    }
}
