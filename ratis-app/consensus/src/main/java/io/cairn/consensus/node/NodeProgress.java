package io.cairn.consensus.node;

import io.cairn.consensus.leadership.LocalProgress;
import io.cairn.consensus.propose.Forwarder;
import io.cairn.consensus.propose.GroupCommit;

/** Collects a peer's {@link LocalProgress} from the components that know it. */
record NodeProgress(NodeContext context, StorageComponents storage, GroupCommit groupCommit, Forwarder forwarder)
        implements LocalProgress {
    @Override
    public long lastIndex() {
        return context.raft().lastIndex();
    }

    @Override
    public long flushIndex() {
        return context.raft().flushIndex();
    }

    /**
     * Returns the lower of the delivered index and the store's index. The store is ahead of the delivered entries
     * during a replay, and behind them until an entry is published.
     */
    @Override
    public long appliedIndex() {
        return Math.min(
                context.progress().delivered().index(),
                context.progress().appliedIndex().get());
    }

    @Override
    public long entryBytes() {
        return groupCommit.bytesInFlight();
    }

    @Override
    public long proposalBytes() {
        return forwarder.forwardingBytes();
    }

    @Override
    public boolean isCutOff() {
        return storage.isCutOff();
    }
}
