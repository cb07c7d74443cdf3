package io.cairn.consensus.snapshot;

import io.cairn.consensus.snapshot.SnapshotSchedule.Turns;
import java.util.concurrent.atomic.AtomicInteger;

/** Grants the snapshot turn by default. A test can withhold it. */
final class AlwaysMine implements Turns {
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
