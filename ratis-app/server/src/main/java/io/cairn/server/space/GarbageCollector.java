package io.cairn.server.space;

import io.cairn.common.concurrent.DaemonThreads;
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

/** Deletes the rows that compactions made unreachable, in small batches on a dedicated thread, and counts new keys. */
final class GarbageCollector implements PhysicalCompaction, AutoCloseable {
    /** As in etcd: delete this many rows, then pause to let other disk I/O through. */
    private static final int BATCH_ROWS = 1000;

    private static final Duration BATCH_PAUSE = Duration.ofMillis(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final Store store;
    private final LongSupplier delivered;
    private final FailStop failStop;
    private final Queue<Waiter> waiting = new ConcurrentLinkedQueue<>();
    private final Thread thread;
    private volatile boolean closed;

    /**
     * @param delivered the last revision delivered to synced watches. Undelivered revisions are kept, or a compaction right
     *     after a write would make those watches miss the write
     */
    GarbageCollector(Store store, LongSupplier delivered, FailStop failStop) {
        this.store = store;
        this.delivered = delivered;
        this.failStop = failStop;
        this.thread = DaemonThreads.of("garbage-collector", this::run);
    }

    void start() {
        thread.start();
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

    private void run() {
        try {
            while (!closed) {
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
                TimeUnit.NANOSECONDS.sleep((clean && !counting ? POLL_INTERVAL : BATCH_PAUSE).toNanos());
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } catch (RuntimeException unexpected) {
            if (!closed) {
                failStop.stop("deletion of compacted rows", unexpected);
            }
        }
    }

    private boolean countAhead() {
        try (View view = store.view()) {
            return view.countAhead();
        }
    }

    /**
     * Drops the waiters whose calls were cancelled. A deletion can take minutes, and the number of open calls then
     * bounds the number of waiters.
     */
    private void dropAbandoned() {
        waiting.stream().filter(waiter -> waiter.requester().isCancelled()).forEach(Waiter::fail);
        waiting.removeIf(waiter -> waiter.done().isDone());
    }

    @Override
    public void close() {
        closed = true;
        thread.interrupt();
        try {
            thread.join(Duration.ofSeconds(5).toMillis());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        waiting.forEach(Waiter::fail);
    }

    private record Waiter(Requester requester, CompletableFuture<Void> done) {
        void fail() {
            done.completeExceptionally(new UnavailableException(UnavailableException.Reason.TIMED_OUT));
        }
    }
}
