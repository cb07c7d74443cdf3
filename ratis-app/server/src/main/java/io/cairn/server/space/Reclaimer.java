package io.cairn.server.space;

import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.DiskHeadroom;
import io.cairn.server.rpc.ReplicatedStore;
import io.cairn.store.Tables;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** Reclaims the disk space of trimmed records and of data that the state machine has overwritten or deleted, and merges small files. */
final class Reclaimer implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** The minimum pause after a rewrite that did not fit on the disk. Each attempt may replace the snapshots. */
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(10);

    /** How long to wait for a rewrite. A longer one continues, and no other is queued behind it. */
    private static final Duration REWRITE_TIMEOUT = Duration.ofHours(1);

    private final ReplicatedStore replicated;
    private final Defragmenter defragmenter;
    private final RewriteSpace space;
    private final ReclaimRule rule = new ReclaimRule();
    private final ExpiryRule expiry = new ExpiryRule();
    private final Scheduler scheduler;
    private long nextNanos = System.nanoTime();
    private boolean diskWasLow;

    Reclaimer(ReplicatedStore replicated, Defragmenter defragmenter, RewriteSpace space) {
        this.space = space;
        this.replicated = replicated;
        this.defragmenter = defragmenter;
        this.scheduler = replicated.consensus().backgroundScheduler("reclaimer");
    }

    void start() {
        scheduler.every(POLL_INTERVAL, this::poll);
    }

    private void poll() {
        Tables tables = replicated.store().tables();
        long live = replicated.store().usage().bytes();
        DiskHeadroom disk = replicated.consensus().replica().disk();
        if (disk.isLow() && !diskWasLow) {
            space.releaseIfLow();
        }
        diskWasLow = disk.isLow();
        boolean due = rule.isDue(live, tables.userDataBytesOnDisk(), disk.isLow()) || tables.isFragmented();
        if (disk.rejectsWrites() && rule.hasDeletions(live)) {
            // Clients are waiting for this space, so any gain is worth a rewrite.
            rule.rewriting(live);
            rewrite(defragmenter::defragment);
        } else if (due && mayRewrite() && rewrite(defragmenter::defragmentUserData)) {
            rule.rewriting(live);
        } else if (expiry.isDue(live, tables.expiringBlobBytes(), tables.expiringTableBytes())
                && !defragmenter.isRunning()) {
            RewriteSpace.await(defragmenter.dropExpired(), REWRITE_TIMEOUT);
            expiry.dropped();
        } else if (!disk.isLow() && mayRewrite() && tables.hasSmallTables()) {
            // A merge frees no space, and snapshots keep the merged tables, so it waits while the disk is low on space.
            rewrite(defragmenter::mergeSmallTables);
        }
    }

    private boolean mayRewrite() {
        return System.nanoTime() - nextNanos >= 0 && !defragmenter.isRunning();
    }

    /** Runs a rewrite, and sets the time of the next one. Returns whether it was complete. */
    private boolean rewrite(Supplier<CompletableFuture<Void>> rewrite) {
        long before = replicated.store().tables().userDataBytesOnDisk();
        long start = System.nanoTime();
        boolean complete = RewriteSpace.await(rewrite.get(), REWRITE_TIMEOUT);
        long end = System.nanoTime();
        long pause = ReclaimRule.pauseNanos(
                end - start, before, replicated.store().tables().userDataBytesOnDisk());
        nextNanos = end + Math.max(pause, complete ? 0 : RETRY_INTERVAL.toNanos());
        return complete;
    }

    @Override
    public void close() {
        scheduler.close();
    }
}
