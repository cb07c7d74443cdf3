package io.cairn.log.membership;

import io.cairn.log.LeaderTransfer;
import io.cairn.log.raft.MemberChanges;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Transfers leadership and waits until the target is known to be the leader. */
public final class LeaderMoves implements LeaderTransfer {
    /** Same as etcd's request timeout. */
    private static final Duration WITHIN = Duration.ofSeconds(7);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

    private final long ownId;
    private final MemberChanges log;

    public LeaderMoves(long ownId, MemberChanges log) {
        this.ownId = ownId;
        this.log = log;
    }

    @Override
    public CompletableFuture<Result> transfer(long member) {
        if (log.leader() != ownId) {
            return CompletableFuture.completedFuture(Result.NOT_LEADER);
        }
        if (log.configuration().current().stream().noneMatch(p -> p.id() == member && p.voter())) {
            return CompletableFuture.completedFuture(Result.BAD_TRANSFEREE);
        }
        if (member == ownId) {
            return CompletableFuture.completedFuture(Result.DONE);
        }
        long deadline = System.nanoTime() + WITHIN.toNanos();
        return log.transfer(member, WITHIN)
                .handle((done, failure) -> failure == null)
                .thenCompose(done -> done || log.leader() == member ? leads(member, deadline) : timedOut());
    }

    private static CompletableFuture<Result> timedOut() {
        return CompletableFuture.completedFuture(Result.TIMED_OUT);
    }

    private CompletableFuture<Result> leads(long member, long deadline) {
        if (log.leader() == member) {
            return CompletableFuture.completedFuture(Result.DONE);
        }
        if (System.nanoTime() - deadline > 0) {
            return timedOut();
        }
        Executor later = CompletableFuture.delayedExecutor(POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
        return CompletableFuture.supplyAsync(() -> member, later).thenCompose(m -> leads(m, deadline));
    }
}
