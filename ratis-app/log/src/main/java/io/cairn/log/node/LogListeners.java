package io.cairn.log.node;

import io.cairn.common.concurrent.StepLoop;
import io.cairn.log.ReplicatedLog;
import io.cairn.log.WriteTrace;
import io.cairn.log.metrics.LogMetrics;
import io.cairn.log.raft.LogState;
import io.cairn.statemachine.store.BatchResult;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Passes the log's events to all registered listeners. Thread-safe. */
final class LogListeners implements ReplicatedLog.Listener {
    private final List<ReplicatedLog.Listener> all = new CopyOnWriteArrayList<>();
    private final LogState log;
    private final LogMetrics metrics;
    private final StepLoop proposer;
    private final AtomicLong lastLeader = new AtomicLong();

    LogListeners(LogState log, LogMetrics metrics, StepLoop proposer) {
        this.log = log;
        this.metrics = metrics;
        this.proposer = proposer;
    }

    void add(ReplicatedLog.Listener listener) {
        all.add(listener);
    }

    @Override
    public void applied(long index, List<BatchResult> batches) {
        all.forEach(listener -> listener.applied(index, batches));
    }

    @Override
    public void installed() {
        all.forEach(ReplicatedLog.Listener::installed);
    }

    @Override
    public void leadershipChanged() {
        long leader = log.leader();
        if (leader != 0 && lastLeader.getAndSet(leader) != leader) {
            metrics.leaderChanged();
        }
        proposer.wake();
        all.forEach(ReplicatedLog.Listener::leadershipChanged);
    }

    @Override
    public @Nullable WriteTrace trace(LongSupplier applyBegan) {
        for (ReplicatedLog.Listener listener : all) {
            WriteTrace trace = listener.trace(applyBegan);
            if (trace != null) {
                return trace;
            }
        }
        return null;
    }
}
