package io.cairn.log.snapshot;

import io.cairn.common.concurrent.Clock;
import io.cairn.log.apply.ApplyProgress;
import io.cairn.log.ratis.RatisLog;
import io.cairn.log.snapshot.SnapshotSchedule.Turns;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Always grants the snapshot turn, unless a test says otherwise. */
final class AlwaysMine implements Turns {
    /** A schedule with no other peer to wait for, and none that needs the log. */
    static SnapshotSchedule alone(ApplyProgress progress) {
        SnapshotPolicy policy = new SnapshotPolicy(
                1 << 30, RatisLog.SEGMENT_BYTES, Long.MAX_VALUE, 1 << 20, 1 << 20, Duration.ofDays(1));
        return new SnapshotSchedule(policy, progress.lastIncluded(), new AlwaysMine(), List::of, Clock.SYSTEM);
    }

    final AtomicInteger over = new AtomicInteger();
    volatile boolean mine = true;

    @Override
    public boolean tryAcquire() {
        return mine;
    }

    @Override
    public void release() {
        over.incrementAndGet();
    }
}
