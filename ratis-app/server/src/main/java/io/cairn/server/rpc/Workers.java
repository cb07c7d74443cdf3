package io.cairn.server.rpc;

import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.consensus.ClientId;
import io.cairn.consensus.transport.EventLoops;
import io.cairn.server.budget.FairPool;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The client port's worker threads. Requests are parsed, validated and proposed on the event loop that read them, since
 * none of that blocks. Work that may touch the disk or comes from the apply thread runs here. Write replies and each
 * {@link Lane} of reads have their own threads, so that they cannot delay each other.
 */
public final class Workers implements AutoCloseable {
    /** A class of reads, by the amount of data that they read. Within a lane, clients are served round-robin. */
    public enum Lane {
        /**
         * Reads of a few milliseconds each. They spend some of that time waiting for the disk, so there are more
         * threads than cores.
         */
        SMALL("cairn-read", 512 << 10, Math.min(2 * CORES, READERS_MAX)),
        /** Larger reads. They use at most half the cores, which leaves the other cores to small reads and to writes. */
        LARGE("cairn-large-read", 32 << 20, Math.min(Math.max(1, CORES / 2), READERS_MAX / 4)),
        /** Reads of up to the whole store, which run one at a time. */
        SCAN("cairn-scan", Long.MAX_VALUE, 1);

        private final String threadName;
        private final long bytesMax;
        private final int threads;

        Lane(String threadName, long bytesMax, int threads) {
            this.threadName = threadName;
            this.bytesMax = bytesMax;
            this.threads = threads;
        }

        long bytesMax() {
            return bytesMax;
        }

        /** Returns the lane for larger reads, or null for the last lane. */
        @Nullable
        Lane next() {
            return this == SCAN ? null : values()[ordinal() + 1];
        }
    }

    private static final int CORES = Runtime.getRuntime().availableProcessors();

    /** The maximum number of threads in a lane. Each thread holds a row or two outside of any budget. */
    private static final int READERS_MAX = 16;

    /**
     * The number of reads that may wait in a lane: about as many calls as the connection budget of a default peer
     * allows.
     */
    private static final int WAITING_READS = 16_384;

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(1);

    private final Map<Lane, FairPool> lanes = new EnumMap<>(Lane.class);

    /** The thread that runs the reply queue. At most one task waits for this thread at a time. */
    private final ExecutorService replier = DaemonThreads.pool("cairn-reply", 1, new ArrayBlockingQueue<>(2));

    private final ReplyQueue replies = new ReplyQueue(replier);

    public Workers() {
        for (Lane lane : Lane.values()) {
            lanes.put(lane, new FairPool(lane.threadName, lane.threads, WAITING_READS));
        }
    }

    /**
     * Returns an executor that queues tasks under the client. It throws {@link RejectedExecutionException} if the
     * lane's queue is full.
     */
    Executor lane(Lane lane, ClientId client) {
        FairPool pool = Objects.requireNonNull(lanes.get(lane));
        return task -> pool.execute(client, task);
    }

    /** Queues the reply to an applied command. This is cheap for the caller. The task must not throw. */
    void reply(Runnable task) {
        replies.add(task);
    }

    /**
     * Returns a single thread for the current call's replies: its event loop if it has one, otherwise the reply thread.
     */
    Executor replier() {
        Executor loop = EventLoops.current();
        return loop != null ? loop : this::reply;
    }

    /** Stops the threads and drops queued tasks. Call after the server has stopped. */
    @Override
    public void close() {
        lanes.values().forEach(FairPool::stop);
        replier.shutdownNow();
        try {
            for (FairPool pool : lanes.values()) {
                pool.awaitStop(STOP_TIMEOUT);
            }
            replier.awaitTermination(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Passes replies from the apply thread to the reply thread. The apply thread finishes a whole batch together, and
     * waking a thread for each command would cost more than applying the command. One wake-up therefore drains the
     * queue, and since the replies are sent together, the event loops write many of them with one system call. The
     * queue holds no more than the commands in flight, which the proposer bounds.
     */
    static final class ReplyQueue implements Runnable {
        private final Queue<Runnable> queue = new ConcurrentLinkedQueue<>();
        private final AtomicBoolean scheduled = new AtomicBoolean();
        private final Executor executor;

        ReplyQueue(Executor executor) {
            this.executor = executor;
        }

        void add(Runnable reply) {
            queue.add(reply);
            schedule();
        }

        @Override
        public void run() {
            for (Runnable reply = queue.poll(); reply != null; reply = queue.poll()) {
                reply.run();
            }
            scheduled.set(false);
            // A reply added between the last poll and the line above did not schedule a run.
            if (!queue.isEmpty()) {
                schedule();
            }
        }

        private void schedule() {
            if (!scheduled.get() && scheduled.compareAndSet(false, true)) {
                executor.execute(this);
            }
        }
    }
}
