package io.cairn.consensus.node;

import io.cairn.common.CloseStack;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.PooledScheduler;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.common.concurrent.StepLoop;
import io.cairn.common.concurrent.TimerScheduler;
import io.cairn.consensus.ConsensusOptions;
import io.cairn.consensus.FailStop;
import io.cairn.consensus.StartRefusedException;
import io.cairn.consensus.StartupPhase;
import io.cairn.consensus.StartupTimer;
import io.cairn.consensus.apply.ApplyMeter;
import io.cairn.consensus.apply.ApplyProgress;
import io.cairn.consensus.apply.ProposerIdentity;
import io.cairn.consensus.control.PeriodicTasks;
import io.cairn.consensus.directory.DataDirectory;
import io.cairn.consensus.directory.Identity;
import io.cairn.consensus.metrics.ConsensusMetrics;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.peer.PeerNetwork;
import io.cairn.consensus.peer.PeerService;
import io.cairn.consensus.ratis.RatisLog;
import io.cairn.consensus.recovery.OpenedState;
import io.cairn.consensus.recovery.SnapshotInstall;
import io.cairn.consensus.transport.PeerTransport;
import io.cairn.protocol.PeerRequest.CallCase;
import io.cairn.store.ReplicatedState;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * The components that all parts of a {@link RaftNode} share.
 *
 * @param openedNanos when this peer began to open its data directory
 * @param identity the identity that distinguishes this process from all others that ever ran as this member
 * @param controlCalls the client for the calls about health and membership. It has a thread and connections of its own,
 *     so that no request of a client can delay those calls
 */
record NodeContext(
        ConsensusOptions options,
        Clock clock,
        StartupTimer timer,
        long openedNanos,
        DataDirectory directory,
        ProposerIdentity identity,
        OpenedState state,
        ApplyProgress progress,
        RatisLog raft,
        PeerNetwork network,
        PeerCalls controlCalls,
        Threads threads,
        ConsensusMetrics metrics,
        FailStop failStop) {

    /**
     * The threads that the parts share.
     *
     * @param timer runs the tasks that neither block nor log
     * @param tasks runs the tasks that may log, but do not wait for the disk or for a lock of Ratis. It is never closed,
     *     so that the requests in progress still reach their timeouts after the node has been closed
     * @param eventLoop the event loop of the proposer and of the calls to other peers
     */
    record Threads(Scheduler timer, Scheduler tasks, PeriodicTasks periodic, Executor eventLoop, StepLoop proposer) {}

    static NodeContext open(ConsensusOptions options, RaftNode.Host host, CloseStack resources)
            throws IOException, StartRefusedException {
        Clock clock = Clock.SYSTEM;
        long openedNanos = clock.nanoTime();
        DataDirectory directory = host.directory();
        host.timer().enter(StartupPhase.STORE);
        OpenedState state = StateLoader.open(options, host);
        host.timer().enter(StartupPhase.SERVICES);
        resources.push(state.store());
        PeerTransport transport = resources.push(host.loops().transport(host.tls()));

        PeerTransport control = resources.push(new PeerTransport("control-calls", host.tls()));
        Threads threads = new Threads(
                resources.push(new TimerScheduler()),
                new PooledScheduler("consensus"),
                new PeriodicTasks(),
                transport.thread(),
                transport.newStepLoop());
        Identity identity = directory.identity();
        RatisLog raft = new RatisLog();
        LongSupplier clusterId = () -> directory.identity().clusterId();
        PeerCalls calls = new PeerCalls(transport::call, identity.id(), clusterId, raft::address);
        ConsensusMetrics metrics = new ConsensusMetrics(host.metrics());
        ApplyProgress progress = new ApplyProgress(state.store(), state.from(), new ApplyMeter(metrics, clock));
        progress.skipStoredEntries();
        return new NodeContext(
                options,
                clock,
                host.timer(),
                openedNanos,
                directory,
                new ProposerIdentity(identity.id(), identity.incarnation(), new SecureRandom().nextLong()),
                state,
                progress,
                raft,
                new PeerNetwork(identity.id(), raft::configuration, calls, new PeerService(identity.id(), clusterId)),
                new PeerCalls(control::call, identity.id(), clusterId, raft::address),
                threads,
                metrics,
                host.failStop());
    }

    long id() {
        return identity.id();
    }

    ReplicatedState store() {
        return state.store();
    }

    SnapshotInstall install() {
        return new SnapshotInstall(directory, state.store(), state.snapshots());
    }

    PeerCalls calls() {
        return network.calls();
    }

    void serve(CallCase kind, PeerService.Call call) {
        network.service().serve(kind, call);
    }

    /** See {@link io.cairn.consensus.Consensus#backgroundScheduler}. */
    Scheduler backgroundScheduler(String name) {
        return threads.periodic().on(new PooledScheduler(name));
    }

    /** Returns the scheduler for tasks that do not block, whose periodic tasks slow down while this peer is idle. */
    Scheduler tasks() {
        return threads.periodic().on(threads.tasks());
    }

    StepLoop proposerLoop() {
        return threads.proposer();
    }
}
