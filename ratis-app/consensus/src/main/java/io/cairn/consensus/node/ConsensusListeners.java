package io.cairn.consensus.node;

import io.cairn.common.concurrent.StepLoop;
import io.cairn.consensus.Consensus;
import io.cairn.consensus.WriteTrace;
import io.cairn.consensus.metrics.ConsensusMetrics;
import io.cairn.consensus.raft.RaftState;
import io.cairn.store.command.BatchResult;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Passes consensus events to all registered listeners. Thread-safe. */
final class ConsensusListeners implements Consensus.Listener {
    private final List<Consensus.Listener> all = new CopyOnWriteArrayList<>();
    private final RaftState raft;
    private final ConsensusMetrics metrics;
    private final StepLoop proposer;
    private final AtomicLong lastLeader = new AtomicLong();

    ConsensusListeners(RaftState raft, ConsensusMetrics metrics, StepLoop proposer) {
        this.raft = raft;
        this.metrics = metrics;
        this.proposer = proposer;
    }

    void add(Consensus.Listener listener) {
        all.add(listener);
    }

    @Override
    public void applied(long index, List<BatchResult> batches) {
        all.forEach(listener -> listener.applied(index, batches));
    }

    @Override
    public void installed() {
        all.forEach(Consensus.Listener::installed);
    }

    @Override
    public void leadershipChanged() {
        long leader = raft.leader();
        if (leader != 0 && lastLeader.getAndSet(leader) != leader) {
            metrics.leaderChanged();
        }
        proposer.wake();
        all.forEach(Consensus.Listener::leadershipChanged);
    }

    @Override
    public @Nullable WriteTrace trace(LongSupplier applyBegan) {
        for (Consensus.Listener listener : all) {
            WriteTrace trace = listener.trace(applyBegan);
            if (trace != null) {
                return trace;
            }
        }
        return null;
    }
}
