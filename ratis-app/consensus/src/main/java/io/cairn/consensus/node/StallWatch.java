package io.cairn.consensus.node;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.PooledScheduler;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.Stalls;
import io.cairn.consensus.disk.DiskProbe;
import io.cairn.consensus.ratis.RatisLog;
import java.time.Duration;
import java.util.Collections;
import java.util.List;

/** Measures this peer's {@link Stalls} for its status. It only reports, and never acts on them. Thread-safe. */
final class StallWatch implements AutoCloseable {
    private final Duration applyWaitMax;
    private final DiskProbe disk;
    private final StallTimer raftLog;
    private final StallTimer apply;
    private final Scheduler polls;

    StallWatch(NodeContext context) {
        Clock clock = context.clock();
        RatisLog raft = context.raft();
        polls = context.backgroundScheduler("stall-watch");
        applyWaitMax = context.options().electionTimeoutMax();
        disk = new DiskProbe(
                DiskProbe.touching(context.directory().raft(), clock), clock, new PooledScheduler("disk-probe"));
        raftLog = new StallTimer(raft::flushIndex, raft::lastIndex, clock);
        apply = new StallTimer(() -> context.progress().delivered().index(), raft::commit, clock);
    }

    void start() {
        disk.start();
        polls.every(StallTimer.POLL_INTERVAL, () -> {
            raftLog.poll();
            apply.poll();
        });
    }

    /**
     * Returns whether applying has stalled for so long that this peer would have to transfer leadership if it were the
     * leader. Never blocks.
     */
    boolean isApplyStalled() {
        return apply.stalledFor().compareTo(applyWaitMax) >= 0;
    }

    /** Returns how long a sync takes, as in {@link Stalls#sync}. Never blocks. */
    Duration syncLatency() {
        return disk.latency();
    }

    /** Returns the current measurements. Never blocks. */
    Stalls stalls() {
        return new Stalls(
                Collections.max(List.of(disk.pending(), raftLog.stalledFor())), disk.latency(), apply.stalledFor());
    }

    @Override
    public void close() {
        polls.close();
        disk.close();
    }
}
