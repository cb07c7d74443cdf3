package io.cairn.consensus.read;

import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.apply.ApplyProgress;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.raft.RaftState;
import io.cairn.protocol.BarrierRequest;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.TermRequest;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Computes a read index on the leader that covers every acknowledged write. It reads the term, checks readiness, reads
 * the commit index, and only then requests the terms of all voters. If a majority reports the same term, no other
 * leader can have committed anything before the request. The index includes entries that a follower may have committed
 * before the leader (an early commit), so it may be beyond the leader's own commit index, and may not be reached if the
 * term ends.
 */
public final class ReadIndex {
    private record Commit(long own, long early) {}

    private final long self;
    private final RaftState raft;
    private final ApplyProgress progress;
    private final PeerCalls calls;
    private final RoundBatcher<CompletableFuture<Long>> rounds = new RoundBatcher<>(this::run, Runnable::run);
    private final AtomicLong roundIds = new AtomicLong();

    public ReadIndex(long self, RaftState raft, ApplyProgress progress, PeerCalls calls) {
        this.self = self;
        this.raft = raft;
        this.progress = progress;
        this.calls = calls;
    }

    long term() {
        return raft.term();
    }

    /**
     * Returns an index that covers every write acknowledged before the call, on any peer. Fails if no leader confirms
     * it.
     */
    public CompletableFuture<Long> fromLeader() {
        return fromLeader(List.of());
    }

    /** @param subscribedPrefixes see {@link io.cairn.consensus.ReadBarrier#heartbeat}; empty for any other read */
    CompletableFuture<Long> fromLeader(List<String> subscribedPrefixes) {
        // Sending the term lets the leader respond immediately.
        long term = raft.term();
        long leader = raft.leader();
        if (leader == 0) {
            return CompletableFuture.failedFuture(new UnavailableException(UnavailableException.Reason.NO_LEADER));
        }
        if (leader == self) {
            return index();
        }
        PeerRequest.Builder request = PeerRequest.newBuilder()
                .setBarrier(BarrierRequest.newBuilder().setTerm(term).addAllSubscribedPrefixes(subscribedPrefixes));
        return calls.quickCall(leader, request, ReadLimits.BARRIER_TIMEOUT)
                .thenApply(response -> response.getBarrier().getIndex());
    }

    /**
     * Returns a read index if this peer is the leader, and otherwise fails with {@link UnavailableException}.
     * Thread-safe.
     */
    public CompletableFuture<Long> index() {
        CompletableFuture<Long> index = new CompletableFuture<>();
        rounds.waiting().add(index);
        rounds.startNext();
        return index;
    }

    /**
     * Returns a read index for a peer that has sent its term with the request. That term counts as the peer's
     * confirmation, so a cluster of three needs no further round trip. Thread-safe.
     */
    CompletableFuture<Long> index(long sender, long senderTerm) {
        long term = raft.term();
        if (senderTerm != term || !raft.leadsReady()) {
            return index();
        }
        Commit commit = commit();
        TermQuorum quorum = new TermQuorum(raft.configuration(), self);
        quorum.record(sender, true);
        if (!quorum.won() || raft.term() != term) {
            return index();
        }
        CompletableFuture<Long> index = new CompletableFuture<>();
        whenApplied(commit, index::complete);
        return index;
    }

    private Commit commit() {
        return new Commit(raft.commit(), raft.earlyCommit());
    }

    private void whenApplied(Commit commit, LongConsumer then) {
        progress.appliedIndex()
                .reach(commit.own())
                .thenRun(() -> then.accept(Math.max(progress.lastChange(), commit.early())));
    }

    private void run(List<CompletableFuture<Long>> joined) {
        long term = raft.term();
        if (!raft.leadsReady()) {
            finish(joined, term, new Commit(0, 0), UnavailableException.Reason.NO_LEADER);
            return;
        }
        Commit commit = commit();
        TermQuorum quorum = new TermQuorum(raft.configuration(), self);
        List<Long> others = quorum.others(self);
        if (others.isEmpty()) {
            finish(joined, term, commit, quorum.won() ? null : UnavailableException.Reason.NO_LEADER);
            return;
        }
        AtomicBoolean over = new AtomicBoolean();
        long round = roundIds.incrementAndGet();
        for (long peer : others) {
            isInTerm(peer, round, term).thenAccept(same -> {
                Boolean won = count(quorum, peer, same);
                if (won != null && over.compareAndSet(false, true)) {
                    finish(joined, term, commit, won ? null : UnavailableException.Reason.LEADER_CHANGED);
                }
            });
        }
    }

    /**
     * Records a peer's response, and returns whether a majority confirmed the term, or null while that is undecided.
     */
    private @Nullable Boolean count(TermQuorum quorum, long peer, boolean sameTerm) {
        synchronized (quorum) {
            quorum.record(peer, sameTerm);
            if (quorum.won()) {
                return true;
            }
            return quorum.complete(self) ? false : null;
        }
    }

    private CompletableFuture<Boolean> isInTerm(long peer, long round, long term) {
        PeerRequest.Builder request =
                PeerRequest.newBuilder().setTerm(TermRequest.newBuilder().setRound(round));
        return calls.quickCall(peer, request, ReadLimits.TERM_TIMEOUT)
                .thenApply(response -> response.getTerm().getRound() == round
                        && response.getTerm().getTerm() == term)
                .exceptionally(silent -> false);
    }

    private void finish(
            List<CompletableFuture<Long>> joined,
            long term,
            Commit commit,
            UnavailableException.@Nullable Reason failure) {
        rounds.finished();
        if (failure != null || raft.term() != term) {
            UnavailableException.Reason reason = failure == null ? UnavailableException.Reason.LEADER_CHANGED : failure;
            joined.forEach(j -> j.completeExceptionally(new UnavailableException(reason)));
        } else {
            whenApplied(commit, index -> joined.forEach(j -> j.complete(index)));
        }
        rounds.startNext();
    }
}
