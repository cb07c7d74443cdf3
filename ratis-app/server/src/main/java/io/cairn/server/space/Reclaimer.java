package io.cairn.server.space;

import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.DiskHeadroom;
import io.cairn.consensus.Requester;
import io.cairn.consensus.SnapshotControl;
import io.cairn.consensus.SnapshotControl.SnapshotMetadata;
import io.cairn.server.rpc.ReplicatedStore;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reclaims the disk space of trimmed records and of data that the state machine has overwritten or deleted, and merges small files of records. */
final class Reclaimer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Reclaimer.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** A generous timeout that only guards against a step that hangs. */
    private static final Duration STEP_TIMEOUT = Duration.ofHours(1);

    private final ReplicatedStore replicated;
    private final Defragmenter defragmenter;
    private final ReclaimRule rule = new ReclaimRule();
    private final Scheduler scheduler;
    private long nextNanos = System.nanoTime();
    private boolean diskWasLow;

    Reclaimer(ReplicatedStore replicated, Defragmenter defragmenter) {
        this.replicated = replicated;
        this.defragmenter = defragmenter;
        this.scheduler = replicated.consensus().backgroundScheduler("reclaimer");
    }

    void start() {
        scheduler.every(POLL_INTERVAL, this::poll);
    }

    private void poll() {
        long live = replicated.store().usage().bytes();
        long tables = replicated.store().tables().userDataBytesOnDisk();
        DiskHeadroom disk = replicated.consensus().replica().disk();
        if (disk.isLow() && !diskWasLow) {
            reclaim(CompletableFuture.completedFuture(null), disk);
        }
        diskWasLow = disk.isLow();
        if ((rule.isDue(live, tables, disk.isLow())
                        || replicated.store().tables().isFragmented())
                && System.nanoTime() - nextNanos >= 0
                && disk.hasFree(Quota.FILES_TWICE * Math.min(live, tables))) {
            long start = System.nanoTime();
            rule.rewriting(live);
            reclaim(defragmenter.defragmentUserData(), disk);
            long end = System.nanoTime();
            nextNanos = end
                    + ReclaimRule.pauseNanos(
                            end - start, tables, replicated.store().tables().userDataBytesOnDisk());
        }
    }

    private void reclaim(CompletableFuture<Void> rewrite, DiskHeadroom disk) {
        try {
            await(rewrite);
            replaceSnapshots(disk);
        } catch (ExecutionException | TimeoutException e) {
            LOG.info("the space of trimmed records may not be reclaimed: {}", e.toString());
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Replaces the snapshots while the disk is low on space, because they keep the old files on disk. The snapshot
     * schedule replaces them only as the Raft log grows, which it may not do if writes are being rejected.
     */
    private void replaceSnapshots(DiskHeadroom disk) throws ExecutionException, TimeoutException, InterruptedException {
        SnapshotControl snapshots = replicated.consensus().snapshots();
        List<SnapshotMetadata> old = snapshots.list();
        // Allow two rounds per snapshot. The no-op entry is acknowledged slightly before a snapshot can include it, so
        // a round may produce no new snapshot.
        for (int rounds = 2 * old.size();
                rounds > 0 && disk.isLow() && !Collections.disjoint(old, snapshots.list());
                rounds--) {
            await(replicated.propose(Defragmenter.NO_CHANGE, Requester.CLUSTER));
            await(snapshots.create());
        }
    }

    private static <T> T await(CompletableFuture<T> step)
            throws ExecutionException, TimeoutException, InterruptedException {
        return step.get(STEP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        scheduler.close();
    }
}
