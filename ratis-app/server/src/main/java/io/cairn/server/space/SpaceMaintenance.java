package io.cairn.server.space;

import io.cairn.common.CloseStack;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.PooledScheduler;
import io.cairn.consensus.FailStop;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.Replica;
import io.cairn.consensus.Requester;
import io.cairn.server.rpc.ReplicatedStore;
import io.cairn.store.Store;
import io.cairn.store.View;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Keeps the store small: the quota, automatic compaction, garbage collection and defragmentation. */
public final class SpaceMaintenance implements AutoCloseable {
    private final ReplicatedStore replicated;
    private final LiveSize size;
    private final CompactedRowCollector garbage;
    private final Defragmenter defragmenter;
    private final Reclaimer reclaimer;
    private final CompactionGuard compactions;
    private final Quota quota;
    private final long quotaBytes;
    private final @Nullable AutoCompactor autoCompactor;

    /**
     * Creates the components and starts the garbage collector.
     *
     * @param isFromEtcd whether the cluster keeps all history by default, which a peer may learn only when it joins
     * @param watched the last revision that was delivered to watches; later ones are not collected
     */
    public SpaceMaintenance(
            ReplicatedStore replicated,
            long quotaBytes,
            AutoCompaction compaction,
            BooleanSupplier isFromEtcd,
            LongSupplier watched,
            FailStop failStop) {
        this.replicated = replicated;
        this.quotaBytes = quotaBytes;
        Store store = replicated.store();
        Replica replica = replicated.consensus().replica();
        size = new LiveSize(store);
        garbage = new CompactedRowCollector(
                store, watched, failStop, replicated.consensus().backgroundScheduler("garbage-collector"));
        RewriteSpace space = new RewriteSpace(replicated);
        defragmenter = new Defragmenter(store, space, failStop);
        reclaimer = new Reclaimer(replicated, defragmenter, space);
        compactions = new CompactionGuard(replicated, defragmenter, space);
        Quota.Inputs inputs = new Quota.Inputs(
                size,
                () -> read(View::compactedRevision),
                () -> store.status().alarms(),
                replica.disk(),
                member -> replicated.consensus().replica().isDown(member),
                () -> replica.raft().configuration().hasVoter(replica.memberId()),
                () -> store.status().versions().hasV11(),
                this::reclaim);
        quota = new Quota(
                replica.memberId(),
                quotaBytes,
                inputs,
                replicated,
                Clock.SYSTEM,
                failStop,
                replicated.consensus().backgroundScheduler("quota"));
        autoCompactor = compaction.mode() == AutoCompaction.Mode.OFF
                ? null
                : new AutoCompactor(
                        compaction,
                        Clock.SYSTEM,
                        new PooledScheduler("auto-compactor"),
                        () -> read(View::revision),
                        () -> replica.raft().leadsReady() && !(compaction.isDefault() && isFromEtcd.getAsBoolean()),
                        replicated);
        // A peer that is still joining applies compactions too.
        garbage.start();
        compactions.start();
    }

    /** Defragments the store after the compacted rows have been deleted. An earlier rewrite would keep those rows. */
    private CompletableFuture<Void> reclaim() {
        return garbage.done(read(View::compactedRevision), Requester.CLUSTER)
                .thenCompose(deleted -> defragmenter.defragment());
    }

    private long read(ToLongFunction<View> field) {
        try (View view = replicated.local()) {
            return field.applyAsLong(view);
        }
    }

    /** Returns whether the store exceeded its quota at the last measurement. Never blocks. */
    public boolean exceedsQuota() {
        return quota.isExceeded();
    }

    public StoreSize size() {
        return size;
    }

    public PhysicalCompaction compaction() {
        return garbage;
    }

    public Defragmentation defragmentation() {
        return defragmenter;
    }

    /** Returns a step that rejects commands that would exceed the quota. */
    public Proposals limitBytes(Proposals next) {
        return quota.before(next);
    }

    /** Returns a step that keeps idempotency keys from filling the quota. */
    public Proposals limitIdempotencyKeys(Proposals next) {
        return new IdempotencyKeyLimit(
                next, quotaBytes, size::bytes, () -> replicated.store().tables().idempotencyBytes(), Clock.SYSTEM);
    }

    /**
     * Starts the quota checks, space reclamation and automatic compaction. Call this method once the peer has joined
     * its cluster.
     */
    public void start() {
        quota.start();
        reclaimer.start();
        if (autoCompactor != null) {
            autoCompactor.start();
        }
    }

    /** Stops proposing commands. */
    public void stop() {
        if (autoCompactor != null) {
            autoCompactor.close();
        }
        reclaimer.close();
        quota.close();
    }

    /** Stops all maintenance. Call this method before the store is closed. */
    @Override
    public void close() {
        CloseStack.inOrder(this::stop, compactions, defragmenter, garbage);
    }
}
