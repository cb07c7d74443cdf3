package io.cairn.server.space;

import io.cairn.consensus.DiskHeadroom;
import io.cairn.consensus.Requester;
import io.cairn.consensus.SnapshotControl;
import io.cairn.consensus.SnapshotControl.SnapshotMetadata;
import io.cairn.server.rpc.ReplicatedStore;
import io.cairn.store.keys.Compact;
import io.cairn.store.model.RewriteBudget;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the disk space for rewriting the store. Snapshots share files with the store, so the files that a step has
 * replaced are deleted only when the snapshots are replaced too. Thread-safe; blocks.
 */
final class RewriteSpace implements RewriteBudget {
    private static final Logger LOG = LoggerFactory.getLogger(RewriteSpace.class);

    /** A command that serves as a no-op, because every store rejects it regardless of its state. */
    private static final Compact NO_CHANGE = new Compact(Long.MIN_VALUE);

    /** A step may use the free space divided by this value. The rest is left for concurrent writes. */
    private static final int STEP_DIVISOR = 2;

    private static final Duration PROPOSAL_TIMEOUT = Duration.ofSeconds(10);

    /** A generous timeout that only guards against a snapshot that hangs. */
    private static final Duration SNAPSHOT_TIMEOUT = Duration.ofHours(1);

    private final ReplicatedStore replicated;
    private final DiskHeadroom disk;

    /** The size of the store when the snapshots were last replaced. Until it changes, they hold no replaced files. */
    private long replacedAtBytes = -1;

    /** The free space that all steps together leave, until the snapshots are replaced. Each step would otherwise halve it. */
    private long floorBytes;

    RewriteSpace(ReplicatedStore replicated) {
        this.replicated = replicated;
        this.disk = replicated.consensus().replica().disk();
    }

    @Override
    public synchronized long grant(long wantedBytes) {
        floorBytes = Math.max(floorBytes, freeBytes() - stepBytes());
        if (freeBytes() - wantedBytes < floorBytes) {
            replaceSnapshots(() -> freeBytes() - wantedBytes < floorBytes);
            floorBytes = freeBytes() - stepBytes();
        }
        return stepBytes();
    }

    private long freeBytes() {
        return replicated.store().tables().freeBytes();
    }

    long stepBytes() {
        return freeBytes() / STEP_DIVISOR;
    }

    /**
     * Replaces the snapshots if the disk is low on space. The snapshot schedule replaces them only as the Raft log
     * grows, which it may not do if writes are being rejected.
     */
    void releaseIfLow() {
        replaceSnapshots(disk::isLow);
    }

    private synchronized void replaceSnapshots(BooleanSupplier needed) {
        if (!needed.getAsBoolean()
                || replacedAtBytes == replicated.store().tables().bytesOnDisk()) {
            return;
        }
        SnapshotControl snapshots = replicated.consensus().snapshots();
        List<SnapshotMetadata> old = snapshots.list();
        // Allow two rounds per snapshot. The no-op entry is acknowledged slightly before a snapshot can include it, so
        // a round may produce no new snapshot.
        for (int rounds = 2 * old.size(); rounds > 0 && !Collections.disjoint(old, snapshots.list()); rounds--) {
            if (!needed.getAsBoolean() || !publishView() || !await(snapshots.create(), SNAPSHOT_TIMEOUT)) {
                return;
            }
        }
        replacedAtBytes = replicated.store().tables().bytesOnDisk();
    }

    /**
     * Proposes a no-op to publish a new view. The newest view pins rows deleted since it was published, and an idle
     * cluster would never publish another. Returns false without a quorum.
     */
    boolean publishView() {
        return await(replicated.propose(NO_CHANGE, Requester.CLUSTER), PROPOSAL_TIMEOUT);
    }

    /** Waits for a step, and returns whether it succeeded. */
    static boolean await(CompletableFuture<?> step, Duration timeout) {
        try {
            step.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
            return true;
        } catch (ExecutionException | TimeoutException e) {
            LOG.info("some files of the store may not be rewritten: {}", e.toString());
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
        return false;
    }
}
