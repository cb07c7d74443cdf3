package io.cairn.consensus.node;

import io.cairn.consensus.Placement;
import io.cairn.consensus.apply.Applier;
import io.cairn.consensus.disk.DiskProbe;
import io.cairn.consensus.health.LocalSignals;
import io.cairn.store.cluster.ClusterState;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** Collects a peer's {@link LocalSignals} from the components that know them. */
record NodeSignals(
        NodeContext context,
        StorageComponents storage,
        RequestPath requests,
        Applier applier,
        DiskProbe probe,
        BooleanSupplier overQuota)
        implements LocalSignals {
    /**
     * Returns the lower of the delivered index and the store's index. The store is ahead of the delivered entries during
     * a replay, and behind them until an entry is published.
     */
    @Override
    public long appliedIndex() {
        return Math.min(
                context.progress().delivered().index(),
                context.progress().appliedIndex().get());
    }

    @Override
    public ClusterState cluster() {
        return context.store().cluster();
    }

    @Override
    public long entryBytes() {
        return requests.groupCommit().bytesInFlight();
    }

    @Override
    public long proposalBytes() {
        return requests.forwarder().forwardingBytes();
    }

    @Override
    public boolean isCutOff() {
        return storage.isCutOff();
    }

    @Override
    public boolean isStopping() {
        return applier.isStopping();
    }

    @Override
    public boolean exceedsQuota() {
        return overQuota.getAsBoolean();
    }

    @Override
    public boolean hasSpace(long member) {
        return storage.pressure().hasSpace(member);
    }

    @Override
    public boolean shouldYield() {
        return storage.pressure().shouldYield() || storage.snapshots().isStuck();
    }

    @Override
    public Duration testWritePending() {
        return probe.pending();
    }

    @Override
    public Duration testWriteLatency() {
        return probe.latency();
    }

    @Override
    public void runOnEventLoop(Runnable task) {
        context.threads().eventLoop().execute(task);
    }

    @Override
    public Placement placement() {
        return context.options().placement();
    }
}
