package io.cairn.server.space;

import io.cairn.common.WarningThrottle;
import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.consensus.FailStop;
import io.cairn.consensus.UnavailableException;
import io.cairn.store.Store;
import io.cairn.store.model.FaultException;
import io.cairn.store.model.RewriteBudget;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Rewrites the store's files, one request at a time, on a dedicated thread. */
final class Defragmenter implements Defragmentation, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Defragmenter.class);

    /** The maximum number of queued requests. Each request rewrites everything, so queueing more would be pointless. */
    private static final int WAITING_MAX = 4;

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

    private final Store store;
    private final RewriteSpace space;
    private final FailStop failStop;
    private final ThreadPoolExecutor thread;
    private final WarningThrottle warnings = new WarningThrottle();

    Defragmenter(Store store, RewriteSpace space, FailStop failStop) {
        this.store = store;
        this.space = space;
        this.failStop = failStop;
        this.thread = DaemonThreads.pool("defragmenter", 1, new ArrayBlockingQueue<>(WAITING_MAX));
    }

    @Override
    public CompletableFuture<Void> defragment() {
        return submit(this::rewriteAll);
    }

    /** Like {@link #defragment}, but only for the logs and the state machine. */
    CompletableFuture<Void> defragmentUserData() {
        return submit(() -> rewrite(store.tables()::defragmentUserData));
    }

    /** See {@link io.cairn.store.Tables#dropExpired}. */
    CompletableFuture<Void> dropExpired() {
        return submit(() -> rewrite(store.tables()::dropExpired));
    }

    /** See {@link io.cairn.store.Tables#mergeSmallTables}. */
    CompletableFuture<Void> mergeSmallTables() {
        return submit(() -> rewrite(store.tables()::mergeSmallTables));
    }

    boolean isRunning() {
        return thread.getActiveCount() > 0;
    }

    private CompletableFuture<Void> submit(Runnable task) {
        try {
            return CompletableFuture.runAsync(task, thread);
        } catch (RejectedExecutionException e) {
            UnavailableException.Reason reason = thread.isShutdown()
                    ? UnavailableException.Reason.STOPPED
                    : UnavailableException.Reason.TOO_MANY_REQUESTS;
            return CompletableFuture.failedFuture(new UnavailableException(reason));
        }
    }

    private void rewriteAll() {
        long start = System.nanoTime();
        long before = store.tables().bytesOnDisk();
        // Without a quorum this fails, but defragmenting is still worthwhile.
        space.publishView();
        rewrite(store.tables()::defragment);
        LOG.info(
                "defragmented: {} bytes, {} before, in {} ms",
                store.tables().bytesOnDisk(),
                before,
                (System.nanoTime() - start) / 1_000_000);
    }

    private void rewrite(Predicate<RewriteBudget> tables) {
        boolean complete;
        try {
            complete = tables.test(space);
        } catch (FaultException fault) {
            failStop.stop("defragmentation", fault);
            throw new CompletionException(fault);
        }
        space.releaseIfLow();
        if (!complete) {
            warnings.log(
                    LOG::warn,
                    "the disk has too little free space to rewrite some files of the store, so they keep their"
                            + " deleted data or stay unmerged; delete more data, or grow the volume");
            throw new UnavailableException(UnavailableException.Reason.NO_SPACE);
        }
    }

    /** Stops the thread, and waits for a running defragmentation, because closing RocksDB during one would crash it. */
    @Override
    public void close() {
        thread.shutdownNow();
        try {
            if (!thread.awaitTermination(STOP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.warn("defragmentation is still in progress after {}", STOP_TIMEOUT);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
