package io.cairn.consensus.node;

import io.cairn.common.CloseStack;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.MemoryPlan;
import io.cairn.consensus.metrics.SlowRequests;
import io.cairn.consensus.propose.Forwarder;
import io.cairn.consensus.propose.GroupCommit;
import io.cairn.consensus.propose.ProposeService;
import io.cairn.consensus.propose.Proposer;
import io.cairn.consensus.ratis.RatisLog;
import io.cairn.consensus.read.LearnerLag;
import io.cairn.consensus.read.LinearizableReads;
import io.cairn.consensus.read.ReadIndex;
import io.cairn.consensus.snapshot.SnapshotSchedule;
import io.cairn.consensus.time.ClusterClock;
import io.cairn.consensus.time.Ticker;
import io.cairn.consensus.transport.EventLoops;
import io.cairn.consensus.version.VersionGate;
import io.cairn.protocol.PeerRequest.CallCase;
import java.time.Duration;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** The components that a write or a linearizable read passes through. */
record RequestPath(
        ClusterClock clock,
        ReplicaLag lag,
        GroupCommit groupCommit,
        Forwarder forwarder,
        Proposer proposer,
        ReadIndex readIndex,
        LinearizableReads reads,
        LearnerLag learnerLag,
        VersionGate gate) {

    /** @param hasJoined whether this peer has bootstrapped or joined its cluster */
    static RequestPath open(
            NodeContext context,
            StorageComponents storage,
            ConsensusListeners listeners,
            BooleanSupplier hasJoined,
            CloseStack resources) {
        RatisLog raft = context.raft();
        Clock local = context.clock();
        MemoryPlan memory = context.options().memory();
        SnapshotSchedule schedule = storage.snapshots().schedule();
        Scheduler timer = context.threads().timer();
        Runnable wake = context.proposerLoop()::wake;
        LongSupplier applyBegan = context.progress().meter()::begunAt;

        // The age of a backup does not make the present a clock jump.
        long restoredMillis = context.store().restoredMillis();
        LongSupplier stored =
                () -> Math.max(restoredMillis, context.store().cluster().timeMillis());
        BooleanSupplier hasUnapplied = () -> context.progress().appliedIndex().get() < raft.lastIndex();
        var clock = new ClusterClock(
                context.id(),
                raft::configuration,
                stored,
                hasUnapplied,
                context.controlCalls(),
                local,
                context.tasks());
        var slow = new SlowRequests(context.options().slowRequest(), local);
        var lag = new ReplicaLag(
                raft::clusterCommit, () -> context.progress().delivered().index(), storage::isCutOff, local);
        var groupCommit = new GroupCommit(raft, clock::millis, memory, schedule::writeDelayNanos, local, timer, wake);
        var forwarder = new Forwarder(context.id(), groupCommit, context.calls(), timer, wake);
        var admission = new WriteAdmission(hasJoined, storage.snapshots()::isRaftLogFull, lag::entries, local);
        Proposer proposer = resources.push(new Proposer(
                context.identity(),
                forwarder,
                admission,
                slow,
                () -> listeners.trace(applyBegan),
                memory,
                local,
                context.proposerLoop()));
        var readIndex = new ReadIndex(context.id(), raft, context.progress(), context.calls());
        LinearizableReads reads = resources.push(new LinearizableReads(
                context.progress().appliedIndex(),
                readIndex,
                storage.pressure()::rejectsEntries,
                slow,
                local,
                context.tasks(),
                EventLoops::afterReading));
        var learnerLag = new LearnerLag(
                reads,
                () -> raft.configuration().hasVoter(context.id()),
                () -> Duration.ofMillis(Math.max(
                        0, local.currentTimeMillis() - context.store().cluster().timeMillis())),
                context.tasks());
        var gate = new VersionGate(() -> context.store().cluster().versions().cluster(), reads::linearizable, proposer);

        LongSupplier now = () ->
                Math.max(context.store().cluster().timeMillis(), clock.millis().orElse(0));
        Ticker ticker =
                resources.push(new Ticker(raft::leads, context.store()::nextDueMillis, now, proposer, context.tasks()));
        ticker.keepRecent(stored);
        listeners.add(ticker);
        context.serve(CallCase.CLOCK, clock);
        context.serve(CallCase.PROPOSE, new ProposeService(groupCommit, storage.snapshots()::isRaftLogFull));
        return new RequestPath(clock, lag, groupCommit, forwarder, proposer, readIndex, reads, learnerLag, gate);
    }
}
