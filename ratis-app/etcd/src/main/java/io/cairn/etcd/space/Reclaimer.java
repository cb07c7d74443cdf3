package io.cairn.etcd.space;

import io.cairn.common.concurrent.Scheduler;
import io.cairn.common.concurrent.ThreadScheduler;
import io.cairn.log.DiskHeadroom;
import io.cairn.log.ReplicatedLog;
import io.cairn.log.Requester;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives the disk back the space of trimmed records and of what the state machine has overwritten or deleted. */
final class Reclaimer implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(Reclaimer.class);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

    /** Only ends a wait for something that hangs. */
    private static final Duration STEP_TIMEOUT = Duration.ofHours(1);

    private final ReplicatedLog log;
    private final Defragmenter defragmenter;
    private final ReclaimRule rule = new ReclaimRule();
    private final Scheduler scheduler = new ThreadScheduler("reclaimer");
    private long nextNanos = System.nanoTime();

    Reclaimer(ReplicatedLog log, Defragmenter defragmenter) {
        this.log = log;
        this.defragmenter = defragmenter;
    }

    void start() {
        scheduler.every(POLL_INTERVAL, this::poll);
    }

    private void poll() {
        long live = log.store().usage().bytes();
        long tables = log.store().applicationBytesOnDisk();
        DiskHeadroom disk = log.replica().disk();
        if (rule.isDue(live, tables, disk.isLow())
                && System.nanoTime() - nextNanos >= 0
                && disk.hasFree(Quota.FILES_TWICE * Math.min(live, tables))) {
            long start = System.nanoTime();
            rule.rewriting(live);
            reclaim(disk);
            nextNanos = System.nanoTime() + Quota.RECLAIM_PAUSE * (System.nanoTime() - start);
        }
    }

    private void reclaim(DiskHeadroom disk) {
        try {
            await(defragmenter.defragmentApplication());
            // Snapshots share the old tables. The schedule replaces them only as the log grows, and writes may be
            // refused.
            for (int left = log.snapshots().list().size(); left > 0 && disk.isLow(); left--) {
                await(log.propose(Defragmenter.NO_CHANGE, Requester.CLUSTER));
                await(log.snapshots().create());
            }
        } catch (ExecutionException | TimeoutException e) {
            LOG.info("the space of trimmed records may not be reclaimed: {}", e.toString());
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private static void await(CompletableFuture<?> step)
            throws ExecutionException, TimeoutException, InterruptedException {
        step.get(STEP_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
        scheduler.close();
    }
}
