package io.cairn.consensus.snapshot;

import io.cairn.common.concurrent.Scheduler;
import io.cairn.common.concurrent.SimulatedTime;
import java.time.Duration;
import java.util.concurrent.Future;

/**
 * Runs immediate tasks on the caller's thread, so that the caller can wait for them. Runs delayed tasks in simulated
 * time.
 */
public record InlineScheduler(Scheduler later) implements Scheduler {
    public InlineScheduler(SimulatedTime time) {
        this(time.newScheduler());
    }

    @Override
    public void execute(Runnable task) {
        task.run();
    }

    @Override
    public Future<?> schedule(Duration delay, Runnable task) {
        return later.schedule(delay, task);
    }

    @Override
    public Future<?> every(Duration period, Runnable task) {
        return later.every(period, task);
    }

    @Override
    public void close() {
        later.close();
    }
}
