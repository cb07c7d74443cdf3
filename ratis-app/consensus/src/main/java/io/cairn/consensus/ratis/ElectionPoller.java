package io.cairn.consensus.ratis;

import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.ratis.workaround.ElectionTimer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/** Polls the {@link ElectionTimer} at the intervals that it requests. Thread-safe. */
final class ElectionPoller implements AutoCloseable {
    private final ElectionTimer timer;
    private final Runnable poll;
    private final Scheduler scheduler;
    private volatile boolean closed;

    /** Confined to the scheduler. */
    private Future<?> next = CompletableFuture.completedFuture(null);

    /** @param poll polls the timer, and queues a campaign if it has expired; must not block */
    ElectionPoller(ElectionTimer timer, Runnable poll, Scheduler scheduler) {
        this.scheduler = scheduler;
        this.timer = timer;
        this.poll = poll;
    }

    /** Polls without delay, and from then on at intervals. */
    void wake() {
        scheduler.execute(this::run);
    }

    private void run() {
        next.cancel(false);
        if (closed) {
            return;
        }
        try {
            poll.run();
        } finally {
            next = scheduler.schedule(timer.pollInterval(), this::run);
        }
    }

    @Override
    public void close() {
        closed = true;
    }
}
