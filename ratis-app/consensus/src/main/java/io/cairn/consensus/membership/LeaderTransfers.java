package io.cairn.consensus.membership;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.LeaderTransfer;
import io.cairn.consensus.MemberControl.MemberChangeException;
import io.cairn.consensus.MemberControl.MemberChangeException.Reason;
import io.cairn.consensus.health.ClusterHealth;
import io.cairn.consensus.health.HealthLimits;
import io.cairn.consensus.health.MemberCheck;
import io.cairn.consensus.raft.MemberChanges;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Transfers leadership at an operator's request, or because this peer is shutting down. */
public record LeaderTransfers(
        long ownId, MemberChanges raft, MemberCheck members, HealthLimits limits, Clock clock, Scheduler scheduler)
        implements LeaderTransfer {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderTransfers.class);

    /** Same as etcd's request timeout. */
    private static final Duration TIMEOUT = Duration.ofSeconds(7);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    @Override
    public CompletableFuture<Result> transfer(long member) {

        if (raft.leader() != ownId) {
            return CompletableFuture.completedFuture(Result.NOT_LEADER);
        }
        if (!VoterSet.idsOf(raft.configuration()).contains(member)) {
            return CompletableFuture.completedFuture(Result.BAD_TRANSFEREE);
        }
        if (member == ownId) {
            return CompletableFuture.completedFuture(Result.DONE);
        }
        return members.check(List.of(member)).thenCompose(health -> {
            if (!health.leads()) {
                return CompletableFuture.completedFuture(Result.NOT_LEADER);
            }
            return health.member(member)
                    .problem()
                    .or(() -> slowDisk(health, member))
                    .map(cause -> refuse(new MemberTable(health.cluster()).label(member) + " " + cause))
                    .orElseGet(() -> begin(member));
        });
    }

    /** Transfers leadership to a preferred voter if it takes a fresh entry. Writes pause for an election timeout at most. */
    public void prefer(long member) {
        long term = raft.term();
        members.check(List.of(member)).thenAccept(health -> {
            if (health.leaderTerm() == term && health.member(member).isAvailable()) {
                raft.transfer(member, limits.electionTimeout());
            }
        });
    }

    /**
     * Tries the voters that respond, best successor first, so that the cluster need not wait for an election timeout. Blocks
     * until another peer is the leader or no successor is left.
     */
    public void handOver(ClusterHealth health) {
        long timeoutMillis = limits.electionTimeout().toMillis();
        for (long successor : health.successors(voter -> voter.hasResponded(limits.electionTimeout()))) {
            try {
                if (raft.leader() == ownId) {
                    raft.transfer(successor, limits.electionTimeout()).get(timeoutMillis, TimeUnit.MILLISECONDS);
                    return;
                }
            } catch (ExecutionException | TimeoutException e) {
                LOG.info("could not transfer leadership to {}: {}", Long.toHexString(successor), e.toString());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }

    /**
     * Rejects a member whose disk is clearly slower than the leader's. Writes would wait for several of its syncs
     * during the transfer, and then again until it had given up the leadership. During a dispute, writes are rejected anyway, and the member with the correct data has to become the leader.
     */
    private Optional<String> slowDisk(ClusterHealth health, long member) {
        Duration sync = health.member(member).condition().sync();
        Duration ownSync = health.local().stalls().sync();
        if (ownSync.isZero() || !limits.isClearlyBehind(sync.toNanos(), ownSync.toNanos()) || health.isDataDisputed()) {
            return Optional.empty();
        }
        return Optional.of("has a much slower disk than the leader: a sync takes at least " + sync.toMillis() + " ms");
    }

    private static CompletableFuture<Result> refuse(String detail) {
        LOG.info("rejected a leadership transfer: {}", detail);
        return CompletableFuture.failedFuture(new MemberChangeException(Reason.BAD_TRANSFEREE, detail));
    }

    private CompletableFuture<Result> begin(long member) {
        long deadline = clock.nanoTime() + TIMEOUT.toNanos();
        return raft.transfer(member, TIMEOUT)
                .handle((done, failure) -> failure == null)
                .thenCompose(done -> done || raft.leader() == member ? awaitLeader(member, deadline) : timedOut());
    }

    private static CompletableFuture<Result> timedOut() {
        return CompletableFuture.completedFuture(Result.TIMED_OUT);
    }

    private CompletableFuture<Result> awaitLeader(long member, long deadline) {
        if (raft.leader() == member) {
            return CompletableFuture.completedFuture(Result.DONE);
        }
        if (clock.nanoTime() - deadline > 0) {
            return timedOut();
        }
        Executor delayed = task -> scheduler.schedule(POLL_INTERVAL, task);
        return CompletableFuture.completedFuture(member)
                .thenComposeAsync(same -> awaitLeader(member, deadline), delayed);
    }
}
