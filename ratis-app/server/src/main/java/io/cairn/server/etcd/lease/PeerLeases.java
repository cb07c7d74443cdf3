package io.cairn.server.etcd.lease;

import io.cairn.common.CloseStack;
import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.PooledScheduler;
import io.cairn.consensus.Consensus;
import io.cairn.consensus.ConsensusOptions;
import io.cairn.consensus.FailStop;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.Replica;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.raft.RaftState;
import io.cairn.protocol.PeerRequest.CallCase;
import io.cairn.server.rpc.ReplicatedStore;
import io.cairn.store.command.BatchResult;
import java.time.Duration;
import java.util.List;

/**
 * A peer's lease handling: it tracks deadlines while the peer is leader, forwards requests to the leader otherwise, and
 * enforces the lease quota.
 */
public final class PeerLeases implements Consensus.Listener, AutoCloseable {
    private final Lessor lessor;
    private final LeaseRouter router;
    private final LeaseQuota quota;

    public PeerLeases(ReplicatedStore replicated, ConsensusOptions options, FailStop failStop) {
        Replica replica = replicated.consensus().replica();
        RaftState raft = replica.raft();
        PeerCalls calls = replicated.network().calls();
        Lessor.Leadership leadership = new Lessor.Leadership(
                raft,
                replica::confirmLeadership,
                replica::termBefore,
                new PreviousLeaderLookup(replica.memberId(), raft, calls));
        lessor = new Lessor(
                leadership,
                replicated::local,
                replicated,
                options.electionTimeout(),
                Clock.SYSTEM,
                failStop,
                replicated.consensus().backgroundScheduler("lessor"));
        Duration minTtl = options.electionTimeout().multipliedBy(3).dividedBy(2);
        router = new LeaseRouter(
                replicated.network(),
                raft,
                replica.appliedIndex(),
                lessor,
                minTtl,
                Clock.SYSTEM,
                new PooledScheduler("lease-calls"));
        quota = new LeaseQuota(options.memory().leases(), replicated::local);
        replicated.network().service().serve(CallCase.LEASE, new LeaseCallService(lessor, raft));
    }

    /** Call once the peer has joined its cluster. */
    public void start() {
        lessor.start();
    }

    public LeaseTimes times() {
        return router;
    }

    /** Returns a step that rejects lease grants above the quota. */
    public Proposals limitLeases(Proposals next) {
        return quota.before(next);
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
