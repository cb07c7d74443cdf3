package io.cairn.server.space;

import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.DiskHeadroom;
import io.cairn.server.rpc.ReplicatedStore;
import io.cairn.store.Tables;
import java.time.Duration;

/**
 * Pauses RocksDB's own compactions while the disk is low on space and one of them might not fit. RocksDB ignores the free
 * space, and a compaction that fills the disk stops the peer. The limit is that of a step of a rewrite.
 */
final class CompactionGuard implements AutoCloseable {
    /** Shorter than a large compaction, so that the next one is decided before RocksDB starts it. */
    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

    private final Tables tables;
    private final DiskHeadroom disk;
    private final RewriteSpace space;
    private final Defragmenter defragmenter;
    private final Scheduler scheduler;
    private boolean paused;

    CompactionGuard(ReplicatedStore replicated, Defragmenter defragmenter, RewriteSpace space) {
        this.tables = replicated.store().tables();
        this.disk = replicated.consensus().replica().disk();
        this.space = space;
        this.defragmenter = defragmenter;
        this.scheduler = replicated.consensus().backgroundScheduler("compaction-guard");
    }

    void start() {
        scheduler.every(POLL_INTERVAL, this::poll);
    }

    private void poll() {
        boolean pause = disk.isLow() && (defragmenter.isRunning() || tables.compactionBytesMax() > space.stepBytes());
        if (pause || paused) {
            paused = !tables.pauseCompactions(pause) || pause;
        }
    }

    @Override
    public void close() {
        scheduler.close();
    }
}
