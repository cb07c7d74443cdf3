package io.cairn.consensus.control;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.Placement;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.health.EstimateService;
import io.cairn.consensus.health.FreshEntryCheck;
import io.cairn.consensus.health.HealthLimits;
import io.cairn.consensus.health.HealthMonitor;
import io.cairn.consensus.health.LocalSignals;
import io.cairn.consensus.health.MemberCheck;
import io.cairn.consensus.membership.LeaderTransfers;
import io.cairn.consensus.membership.MemberCalls;
import io.cairn.consensus.membership.MemberChangeExecutor;
import io.cairn.consensus.membership.MemberService;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.peer.PeerService;
import io.cairn.consensus.raft.AppliedIndex;
import io.cairn.protocol.PeerRequest.CallCase;
import io.cairn.protocol.PeerResponse;
import io.cairn.store.cluster.ClusterState;
import io.cairn.store.command.Command;
import io.cairn.store.model.Outcome;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.LongStream;

/** One process, from startup to crash. Wires the real control loop to the model as {@code ControlComponents} does. */
final class ModelPeer extends HostedRaft implements LocalSignals {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(7);

    final HealthMonitor monitor;
    final MemberCalls members;
    final LeaderTransfers transfers;
    final PeriodicTasks periodic = new PeriodicTasks();
    private final PeerService service;
    final ControlLoop loop;
    private long proposalBytes;
    private Long testWriteNanos;
    private Duration testWriteLatency = Duration.ZERO;

    ModelPeer(Host host, ModelCluster cluster) {
        super(host, cluster);
        HealthLimits limits = ModelCluster.LIMITS;
        Clock clock = cluster.time;
        Proposals proposals = (sent, requester) -> propose(sent.command(), 0);
        PeerCalls calls = new PeerCalls(this::call, host.id, () -> 0, Long::toString);
        service = new PeerService(host.id, () -> 0);
        monitor = new HealthMonitor(host.id, this, this, calls, limits, clock);
        MemberCheck check = new FreshEntryCheck(monitor, this, proposals, clock, process);
        var changes =
                new MemberService(new MemberChangeExecutor(this, check, this::cluster, proposals, calls, 2, process));
        AppliedIndex visible = new AppliedIndex();
        visible.publish(Long.MAX_VALUE);
        members = new MemberCalls(
                host.id, this, monitor::current, changes, calls, visible, this::cluster, clock, process);
        transfers = new LeaderTransfers(host.id, this, check, limits, clock, process);
        loop = new ControlLoop(
                monitor,
                this,
                changes,
                transfers,
                limits,
                clock,
                new ControlLoop.Threads(new Timer(), process, periodic));
        new EstimateService(this, this, monitor, calls, limits, clock).register(service);
        service.serve(CallCase.MEMBER_CHANGE, changes);
        service.serve(
                CallCase.TERM,
                request -> CompletableFuture.completedFuture(
                        PeerResponse.newBuilder().setTerm(monitor.condition().toResponse())));
    }

    @Override
    void start() {
        super.start();
        loop.start();
        testWrite();
    }

    private void testWrite() {
        testWriteNanos = cluster.nanos();
        host.disk.use(process, () -> {
            testWriteLatency = testWritePending();
            testWriteNanos = null;
            process.schedule(Duration.ofSeconds(1), this::testWrite);
        });
    }

    private CompletableFuture<byte[]> call(String address, byte[] request, Duration timeout, boolean quick) {
        CompletableFuture<Void> sent = new CompletableFuture<>();
        host.calls.use(process, () -> sent.complete(null));
        return sent.thenCompose(now -> cluster.call(
                host,
                process,
                Long.parseLong(address),
                request.length,
                false,
                timeout,
                callee -> callee.service.handle(request)));
    }

    /** Sends a command to the leader, and completes when this peer has applied it. It may never complete. */
    CompletableFuture<Outcome> propose(Command command, int bytes) {
        CompletableFuture<Outcome> applied = new CompletableFuture<>();
        long term = term();
        Function<ModelPeer, CompletableFuture<Boolean>> append = leader -> {
            CompletableFuture<Boolean> appended = new CompletableFuture<>();
            leader.runOnEventLoop(() -> {
                if (leader.term() == term && leader.acceptsEntries()) {
                    leader.append(new ModelCluster.Proposal(command, applied, host.id), bytes);
                } else {
                    applied.cancel(false);
                }
                appended.complete(true);
            });
            return appended;
        };
        if (leader() == 0) {
            applied.cancel(false);
        } else if (leads()) {
            append.apply(this);
        } else {
            proposalBytes += bytes;
            cluster.call(host, process, leader(), bytes, false, REQUEST_TIMEOUT, append)
                    .whenComplete((done, failure) -> proposalBytes -= bytes);
        }
        return applied;
    }

    @Override
    public long appliedIndex() {
        return host.applied;
    }

    @Override
    public ClusterState cluster() {
        return host.state;
    }

    @Override
    public long entryBytes() {
        return leads()
                ? LongStream.range(host.applied, raftLog.next())
                        .map(index -> bytes(raftLog.get(index)))
                        .sum()
                : 0;
    }

    @Override
    public long proposalBytes() {
        return proposalBytes;
    }

    @Override
    public boolean isCutOff() {
        return host.cutOff;
    }

    @Override
    public boolean isStopping() {
        return false;
    }

    @Override
    public boolean exceedsQuota() {
        return host.overQuota;
    }

    @Override
    public boolean hasSpace(long member) {
        return !cluster.hosts.get(member).diskFull;
    }

    @Override
    public boolean shouldYield() {
        return host.diskFull;
    }

    @Override
    public Duration testWritePending() {
        return Duration.ofNanos(testWriteNanos == null ? 0 : cluster.nanos() - testWriteNanos);
    }

    @Override
    public Duration testWriteLatency() {
        return testWriteLatency;
    }

    @Override
    public void runOnEventLoop(Runnable task) {
        host.eventLoop.use(process, task);
    }

    /** The thread of the control loop, which a test can block. */
    private final class Timer implements Scheduler {
        @Override
        public void execute(Runnable task) {
            host.timer.use(process, task);
        }

        @Override
        public Future<?> schedule(Duration delay, Runnable task) {
            return process.schedule(delay, () -> execute(task));
        }

        @Override
        public Future<?> every(Duration period, Runnable task) {
            throw new UnsupportedOperationException("the loop schedules each tick");
        }

        @Override
        public void close() {
            process.close();
        }
    }

    @Override
    public Placement placement() {
        return host.placement;
    }
}
