package io.cairn.etcd.lease;

import io.cairn.common.CloseStack;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.ThreadScheduler;
import io.cairn.log.FailStop;
import io.cairn.log.LogOptions;
import io.cairn.log.Proposals;
import io.cairn.log.Replica;
import io.cairn.log.ReplicatedLog;
import io.cairn.log.peer.PeerCalls;
import io.cairn.log.proto.PeerRequest.CallCase;
import io.cairn.log.raft.LogState;
import io.cairn.statemachine.store.BatchResult;
import java.time.Duration;
import java.util.List;

/** A peer's leases: their deadlines while it leads, the route to the leader while it does not, and their quota. */
public final class PeerLeases implements ReplicatedLog.Listener, AutoCloseable {
    private final Lessor lessor;
    private final LeaseRouter router;
    private final LeaseQuota quota;

    public PeerLeases(ReplicatedLog log, LogOptions options, FailStop failStop) {
        Replica replica = log.replica();
        LogState raft = replica.raft();
        PeerCalls calls = replica.network().calls();
        Lessor.Leadership leadership = new Lessor.Leadership(
                raft,
                replica::confirmLeadership,
                replica::termBefore,
                new FormerLeader(replica.memberId(), raft, calls));
        lessor = new Lessor(leadership, log::local, log, options.electionTimeout(), Clock.SYSTEM, failStop);
        Duration minTtl = options.electionTimeout().multipliedBy(3).dividedBy(2);
        router = new LeaseRouter(
                replica.network(),
                raft,
                replica.appliedIndex(),
                lessor,
                minTtl,
                Clock.SYSTEM,
                new ThreadScheduler("lease-calls"));
        quota = new LeaseQuota(options.memory().leases(), log::local, log);
        replica.network().service().serve(CallCase.LEASE, new LeaseCallService(lessor, raft));
    }

    /** Call once the peer has joined its cluster. */
    public void start() {
        lessor.start();
    }

    public LeaseTimes times() {
        return router;
    }

    /** The way into the log that rejects grants above the quota. */
    public Proposals proposals() {
        return quota;
    }

    /** For tests: advances the clock by which leases expire. */
    public void advanceClock(Duration time) {
        lessor.skip(time);
    }

    @Override
    public void applied(long index, List<BatchResult> batches) {
        lessor.applied(index, batches);
        quota.applied(index, batches);
    }

    @Override
    public void leadershipChanged() {
        lessor.wake();
    }

    @Override
    public void close() {
        CloseStack.inOrder(router, lessor);
    }
}
