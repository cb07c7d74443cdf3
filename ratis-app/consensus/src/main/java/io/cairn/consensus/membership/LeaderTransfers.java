package io.cairn.consensus.membership;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.LeaderTransfer;
import io.cairn.consensus.MemberControl.MemberChangeException;
import io.cairn.consensus.MemberControl.MemberChangeException.Reason;
import io.cairn.consensus.leadership.LeadershipLimits;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.raft.MemberChanges;
import io.cairn.protocol.TermResponse;
import io.cairn.store.cluster.ClusterState;
import io.cairn.store.model.Alarm;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Transfers leadership to a voter that is in sync, and waits until that voter is known to be the leader.
 *
 * @param syncLatency how long a sync takes on this peer's disk, or zero if that is not known yet
 * @param blocking the executor that begins a transfer, which may wait for a lock of Ratis
 */
public record LeaderTransfers(
        long ownId,
        MemberChanges raft,
        PeerCalls calls,
        Supplier<ClusterState> cluster,
        LeadershipLimits limits,
        Supplier<Duration> syncLatency,
        Clock clock,
        Scheduler scheduler,
        Executor blocking)
        implements LeaderTransfer {
    private static final Logger LOG = LoggerFactory.getLogger(LeaderTransfers.class);

    /** Same as etcd's request timeout. */
    private static final Duration TIMEOUT = Duration.ofSeconds(7);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    @Override
    public CompletableFuture<Result> transfer(long member) {
        return transferOnceInSync(member, clock.nanoTime() + MemberProbe.CATCH_UP_TIMEOUT.toNanos());
    }

    private CompletableFuture<Result> transferOnceInSync(long member, long deadline) {
        if (raft.leader() != ownId) {
            return CompletableFuture.completedFuture(Result.NOT_LEADER);
        }
        if (!VoterSet.idsOf(raft.configuration()).contains(member)) {
            return CompletableFuture.completedFuture(Result.BAD_TRANSFEREE);
        }
        if (member == ownId) {
            return CompletableFuture.completedFuture(Result.DONE);
        }
        MemberProbe probe = new MemberProbe(raft, calls);
        if (probe.isCatchingUp(member) && clock.nanoTime() - deadline < 0) {
            return later(() -> transferOnceInSync(member, deadline));
        }
        return probe.check(member, this::slowDisk)
                .thenComposeAsync(cause -> cause.isEmpty() ? begin(member) : refuse(member, cause.get()), blocking);
    }

    /**
     * Rejects a member whose disk is clearly slower than the leader's. Writes would wait for several of its syncs
     * during the transfer, and then again until its watchdog had given up the leadership.
     */
    private Optional<String> slowDisk(TermResponse response) {
        Duration sync = Duration.ofMillis(response.getSyncMillis());
        Duration ownSync = syncLatency.get();
        if (ownSync.isZero() || !limits.isClearlyBehind(sync.toNanos(), ownSync.toNanos()) || isDataDisputed()) {
            return Optional.empty();
        }
        return Optional.of("has a much slower disk than the leader: a sync takes at least " + sync.toMillis() + " ms");
    }

    /** During a dispute, writes are rejected anyway, and the member with the correct data has to become the leader. */
    private boolean isDataDisputed() {
        return cluster.get().alarms().stream().anyMatch(alarm -> alarm.type() == Alarm.Type.CORRUPT);
    }

    private CompletableFuture<Result> refuse(long member, String cause) {
        String detail = new MemberTable(cluster.get()).label(member) + " " + cause;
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
        return later(() -> awaitLeader(member, deadline));
    }

    private CompletableFuture<Result> later(Supplier<CompletableFuture<Result>> next) {
        Executor delayed = task -> scheduler.schedule(POLL_INTERVAL, task);
        return CompletableFuture.supplyAsync(next, delayed).thenCompose(result -> result);
    }
}
