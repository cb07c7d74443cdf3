package io.cairn.log.snapshot;

import io.cairn.log.snapshot.SnapshotCoordination.Turns;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/** Always grants the snapshot turn, unless a test says otherwise. */
final class AlwaysMine implements Turns {
    /** No other peer to wait for, and none that needs the log. */
    static final SnapshotCoordination ALONE =
            new SnapshotCoordination(new AlwaysMine(), List::of, new WriteThrottle(), nanos -> {});

    final AtomicInteger over = new AtomicInteger();
    volatile boolean mine = true;

    @Override
    public boolean mine() {
        return mine;
    }

    @Override
    public void over() {
        over.incrementAndGet();
    }
}
