package io.cairn.server.budget;

import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.consensus.ClientId;
import io.cairn.consensus.propose.FairQueue;
import java.time.Duration;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** A bounded thread pool that serves clients round-robin, with one task per client in each round. Thread-safe. */
public final class FairPool {
    private final int waitingMax;
    private final FairQueue<Runnable> queue = new FairQueue<>();

    /**
     * The worker threads. Their own queue holds one placeholder for each task in the fair queue, so the limit of the
     * fair queue bounds both queues.
     */
    private final ThreadPoolExecutor threads;

    private final Runnable turn = this::runNext;

    /**
     * Creates a pool.
     *
     * @param waitingMax the maximum number of queued tasks. If a client has less than an equal share of the queue, its
     *     tasks are accepted until the queue holds twice this number.
     */
    public FairPool(String name, int threads, int waitingMax) {
        this.waitingMax = waitingMax;
        this.threads = DaemonThreads.pool(name, threads, new LinkedBlockingQueue<>());
    }

    /**
     * Queues a task for a client.
     *
     * @throws RejectedExecutionException if the queue is full or the pool has stopped
     */
    public void execute(ClientId client, Runnable task) {
        synchronized (queue) {
            if (threads.isShutdown()
                    || queue.size() >= (queue.hasShareOf(client, waitingMax) ? waitingMax : 2 * waitingMax)) {
                throw new RejectedExecutionException();
            }
            queue.add(client, task, 1);
        }
        threads.execute(turn);
    }

    private void runNext() {
        Runnable task;
        synchronized (queue) {
            task = queue.poll();
        }
        if (task != null) {
            task.run();
        }
    }

    /** Drops queued tasks and interrupts running tasks. */
    public void stop() {
        threads.shutdownNow();
    }

    public void awaitStop(Duration timeout) throws InterruptedException {
        threads.awaitTermination(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }
}
