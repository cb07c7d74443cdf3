package io.cairn.server.space;

import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.FailStop;
import io.cairn.consensus.Requester;
import io.cairn.consensus.UnavailableException;
import io.cairn.store.Store;
import io.cairn.store.View;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Deletes the rows that compactions made unreachable, in small batches. It also counts new keys in the background with
 * {@link View#countAhead}.
 */
final class CompactedRowCollector implements PhysicalCompaction, AutoCloseable {
    /**
     * The number of rows that are deleted in one batch. As in etcd, the collector pauses after each batch to let other
     * disk I/O through.
     */
    private static final int BATCH_ROWS = 1000;

    private static final Duration BATCH_PAUSE = Duration.ofMillis(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    /** How long {@link #close} waits for the running batch. This is far longer than one batch takes. */
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final Store store;
    private final LongSupplier delivered;
    private final FailStop failStop;
    private final Queue<Waiter> waiting = new ConcurrentLinkedQueue<>();
    private final Scheduler scheduler;
    private volatile boolean closed;

    /**
     * Creates a collector.
     *
     * @param delivered the last revision delivered to synced watches. Undelivered revisions are kept, or a compaction
     *     right after a write would make those watches miss the write
     * @param scheduler runs the collections, which block; closed with this collector
     */
    CompactedRowCollector(Store store, LongSupplier delivered, FailStop failStop, Scheduler scheduler) {
        this.store = store;
        this.delivered = delivered;
        this.failStop = failStop;
        this.scheduler = scheduler;
    }

    void start() {
        scheduler.every(POLL_INTERVAL, this::collect);
    }

    @Override
    public CompletableFuture<Void> done(long revision, Requester requester) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        if (closed) {
            done.completeExceptionally(new UnavailableException(UnavailableException.Reason.TIMED_OUT));
        } else {
            waiting.add(new Waiter(requester, done));
        }
        return done;
    }

    private void collect() {
        try {
            while (collectBatch()) {
                TimeUnit.NANOSECONDS.sleep(BATCH_PAUSE.toNanos());
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException unexpected) {
            if (!closed) {
                scheduler.close();
                failStop.stop("deletion of compacted rows", unexpected);
            }
        }
    }

    /** Deletes one batch of rows, and returns whether there may be more to do. */
    private boolean collectBatch() {
        dropAbandoned();
        boolean counting = countAhead();
        int waiters = waiting.size();
        boolean clean = store.tables().collectGarbage(BATCH_ROWS, delivered) == 0;
        for (int i = 0; clean && i < waiters; i++) {
            Waiter waiter = waiting.poll();
            if (waiter != null) {
                waiter.done().complete(null);
            }
        }
        return counting || !clean;
    }

    private boolean countAhead() {
        try (View view = store.view()) {
            return view.countAhead();
        }
    }

    /**
     * Drops the waiters whose calls were cancelled. They would otherwise accumulate without limit during a deletion,
     * which can take minutes.
     */
    private void dropAbandoned() {
        waiting.stream().filter(waiter -> waiter.requester().isCancelled()).forEach(Waiter::fail);
        waiting.removeIf(waiter -> waiter.done().isDone());
    }

    @Override
    public void close() {
        closed = true;
        scheduler.closeAndAwait(CLOSE_TIMEOUT);
        waiting.forEach(Waiter::fail);
    }

    private record Waiter(Requester requester, CompletableFuture<Void> done) {
        void fail() {
            done.completeExceptionally(new UnavailableException(UnavailableException.Reason.TIMED_OUT));
        }
    }
}
