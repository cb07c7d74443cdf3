package io.cairn.consensus.membership;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.LeaderTransfer;
import io.cairn.consensus.raft.MemberChanges;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Transfers leadership and waits until the target is known to be the leader. */
public record LeaderMoves(long ownId, MemberChanges raft, Clock clock, Scheduler scheduler) implements LeaderTransfer {
    /** Same as etcd's request timeout. */
    private static final Duration TIMEOUT = Duration.ofSeconds(7);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    @Override
    public CompletableFuture<Result> transfer(long member) {
        if (raft.leader() != ownId) {
            return CompletableFuture.completedFuture(Result.NOT_LEADER);
        }
        if (raft.configuration().current().stream().noneMatch(p -> p.id() == member && p.voter())) {
            return CompletableFuture.completedFuture(Result.BAD_TRANSFEREE);
        }
        if (member == ownId) {
            return CompletableFuture.completedFuture(Result.DONE);
        }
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
        Executor later = task -> scheduler.schedule(POLL_INTERVAL, task);
        return CompletableFuture.supplyAsync(() -> member, later).thenCompose(m -> awaitLeader(m, deadline));
    }
}
