package io.cairn.consensus.node;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.ConsensusOptions;
import io.cairn.consensus.control.ControlLoop;
import io.cairn.consensus.directory.EtcdOrigin;
import io.cairn.consensus.disk.DiskProbe;
import io.cairn.consensus.health.EstimateService;
import io.cairn.consensus.health.FreshEntryCheck;
import io.cairn.consensus.health.HealthLimits;
import io.cairn.consensus.health.HealthMonitor;
import io.cairn.consensus.membership.JoinService;
import io.cairn.consensus.membership.LeaderTransfers;
import io.cairn.consensus.membership.MemberCalls;
import io.cairn.consensus.membership.MemberChangeExecutor;
import io.cairn.consensus.membership.MemberService;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.peer.PeerService;
import io.cairn.consensus.propose.Proposer;
import io.cairn.consensus.ratis.RatisLog;
import io.cairn.consensus.read.ReadIndexService;
import io.cairn.protocol.PeerRequest.CallCase;

/** The control loop, and the components that change the leader and the members. */
record ControlComponents(
        DiskProbe probe, HealthMonitor monitor, ControlLoop loop, MemberCalls members, LeaderTransfers transfers) {
    static ControlComponents open(NodeContext context, NodeSignals signals) {
        RatisLog raft = context.raft();
        Clock clock = context.clock();
        Scheduler tasks = context.tasks();
        Proposer proposer = signals.requests().proposer();
        PeerCalls calls = context.controlCalls();
        PeerService service = context.network().service();
        ConsensusOptions options = context.options();

        var limits = new HealthLimits(options.electionTimeout());
        var monitor = new HealthMonitor(context.id(), raft, signals, calls, limits, clock);
        var check = new FreshEntryCheck(monitor, raft, proposer, clock, tasks);
        var changes = new MemberService(
                new MemberChangeExecutor(raft, check, signals::cluster, proposer, calls, options.maxLearners(), tasks));
        var transfers = new LeaderTransfers(context.id(), raft, check, limits, clock, tasks);
        var threads = new ControlLoop.Threads(
                context.threads().timer(), tasks, context.threads().periodic());

        new EstimateService(raft, signals, monitor, calls, limits, clock).register(service);
        new ReadIndexService(raft, signals.requests().readIndex(), monitor::condition).register(service);
        context.serve(CallCase.MEMBER_CHANGE, changes);
        context.serve(
                CallCase.JOIN,
                new JoinService(
                        raft,
                        check,
                        monitor::current,
                        context.store(),
                        proposer,
                        limits,
                        () -> EtcdOrigin.isMarked(options.dataDir())));
        return new ControlComponents(
                signals.probe(),
                monitor,
                new ControlLoop(monitor, raft, changes, transfers, limits, clock, threads),
                new MemberCalls(
                        context.id(),
                        raft,
                        monitor::current,
                        changes,
                        calls,
                        context.progress().appliedIndex(),
                        signals::cluster,
                        clock,
                        tasks),
                transfers);
    }

    /** Call once the peer port is open. */
    void start() {
        probe.start();
        loop.start();
    }
}
