package io.cairn.consensus.simulation;

import io.cairn.common.concurrent.Scheduler;
import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.common.concurrent.StepLoop;
import io.cairn.consensus.Consensus;
import io.cairn.consensus.MemoryPlan;
import io.cairn.consensus.apply.Applier;
import io.cairn.consensus.apply.ApplyMeter;
import io.cairn.consensus.apply.ApplyProgress;
import io.cairn.consensus.apply.ApplyTimes;
import io.cairn.consensus.apply.ProposerIdentity;
import io.cairn.consensus.health.Condition;
import io.cairn.consensus.metrics.SlowRequests;
import io.cairn.consensus.node.SimulatedAdmission;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.peer.PeerService;
import io.cairn.consensus.propose.Forwarder;
import io.cairn.consensus.propose.GroupCommit;
import io.cairn.consensus.propose.ProposeService;
import io.cairn.consensus.propose.Proposer;
import io.cairn.consensus.raft.CatchUpCosts;
import io.cairn.consensus.ratis.rpc.Replicators;
import io.cairn.consensus.ratis.workaround.AppendSuspension;
import io.cairn.consensus.read.LinearizableReads;
import io.cairn.consensus.read.ReadIndex;
import io.cairn.consensus.read.ReadIndexService;
import io.cairn.consensus.snapshot.SnapshotSchedule;
import io.cairn.protocol.PeerRequest.CallCase;
import io.cairn.store.command.BatchResult;
import io.cairn.store.model.EntryId;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** One peer process, from startup to crash. Wires Cairn's real classes to the models in the same way as RaftNode. */
final class SimulatedPeer {
    private static final ApplyTimes UNMEASURED = new ApplyTimes() {
        @Override
        public void applied(long nanos) {}

        @Override
        public void gap(long nanos, boolean snapshot) {}
    };

    final int id;
    final World world;
    final Network network;
    final Checker checker;
    final Disk disk;

    /** Stands for all threads of the process. Their tasks interleave, but each task runs without interruption. */
    final Scheduler thread;

    final MemoryState state;
    final ApplyProgress progress;
    final PeerService service;
    final PeerCalls calls;
    final Replicators replicators;
    final SimulatedRaft raft;
    final ModelSnapshots snapshots;
    final Proposer proposer;
    final LinearizableReads reads;
    final Applier applier;

    SimulatedPeer(int id, World world, Network network, Checker checker, Disk disk, Runnable elected) {
        this.id = id;
        this.world = world;
        this.network = network;
        this.checker = checker;
        this.disk = disk;
        this.thread = world.time.newScheduler();

        EntryId from = disk.snapshot.lastIncluded();
        MemoryState.Contents inSnapshot = disk.snapshot.contents();
        state = new MemoryState(
                this, disk.store.lastEntry().compareTo(inSnapshot.lastEntry()) > 0 ? disk.store : inSnapshot);
        progress = new ApplyProgress(state, from, new ApplyMeter(UNMEASURED, world.time));
        service = new PeerService(id, () -> 0);
        calls = new PeerCalls(this::send, id, () -> 0, Long::toString);
        replicators = new Replicators(
                new AppendSuspension(any -> false),
                CatchUpCosts.PREFER_LOG,
                Duration.ofNanos(1000L * Scenario.ELECTION_TIMEOUT_MICROS),
                world.time);
        raft = new SimulatedRaft(this, from, elected);
        snapshots = new ModelSnapshots(this, from);

        ProposerIdentity identity = new ProposerIdentity(id, ++disk.incarnation, world.random.nextLong());
        SlowRequests slow = new SlowRequests(Duration.ofDays(1), world.time);
        StepLoop loop = SimulatedTime.loopOn(thread);
        proposer = proposer(identity, slow, loop);
        ReadIndex readIndex = new ReadIndex(id, raft, progress, calls);
        new ReadIndexService(raft, readIndex, () -> Condition.UNKNOWN).register(service);
        reads = new LinearizableReads(
                progress.appliedIndex(), readIndex, () -> false, slow, world.time, thread, Runnable::run);
        applier = new Applier(
                state, identity, progress, new Applier.Listeners(proposer, waking(loop), raft::commit), this::fail);
    }

    private Proposer proposer(ProposerIdentity identity, SlowRequests slow, StepLoop loop) {
        SnapshotSchedule schedule = snapshots.schedule;
        GroupCommit groupCommit = new GroupCommit(
                raft,
                () -> OptionalLong.of(world.time.currentTimeMillis()),
                MemoryPlan.DEFAULT,
                schedule::writeDelayNanos,
                world.time,
                thread,
                loop::wake);
        service.serve(CallCase.PROPOSE, new ProposeService(groupCommit, this::isRaftLogFull));
        return new Proposer(
                identity,
                new Forwarder(id, groupCommit, calls, thread, loop::wake),
                SimulatedAdmission.of(
                        this::isRaftLogFull,
                        raft::commit,
                        () -> progress.delivered().index(),
                        snapshots.fetcher::inProgress,
                        world.time),
                slow,
                () -> null,
                MemoryPlan.DEFAULT,
                world.time,
                loop);
    }

    private static Consensus.Listener waking(StepLoop proposer) {
        return new Consensus.Listener() {
            @Override
            public void applied(long index, List<BatchResult> batches) {}

            @Override
            public void leadershipChanged() {
                proposer.wake();
            }
        };
    }

    private CompletableFuture<byte[]> send(String address, byte[] request, Duration timeout, boolean quick) {
        return call(Integer.parseInt(address), timeout, request, callee -> callee.service.handle(request));
    }

    <R> CompletableFuture<R> call(int to, Duration timeout, Object request, Network.Handler<R> handler) {
        return network.call(id, to, thread, timeout, request, handler);
    }

    /** Runs a task on another thread of the process, normally within this time. */
    void later(int micros, Runnable task) {
        thread.schedule(world.latency(micros), task);
    }

    void record(Event event, Supplier<String> detail) {
        world.record(event, id, detail);
    }

    void fail(String what, Throwable cause) {
        world.check(false, Invariant.NO_PEER_FAILS, () -> "p" + id + " stops: " + what + ": " + cause);
    }

    void start() {
        network.attach(this);
        raft.start();
        snapshots.start();
        proposer.start();
    }

    /** Simulates a power loss. A random part of the unsynced data reaches the disk. */
    void crash() {
        record(Event.CRASH, () -> "");
        thread.close();
        network.detach(id);
        raft.crash();
        if (world.chance(0.3)) {
            disk.store = state.contents();
        }
    }

    private boolean isRaftLogFull() {
        return snapshots.schedule.isRaftLogFull(0);
    }
}
