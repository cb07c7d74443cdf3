package io.cairn.log.read;

import io.cairn.log.UnavailableException;
import io.cairn.log.apply.ApplyProgress;
import io.cairn.log.peer.PeerCalls;
import io.cairn.log.proto.PeerRequest;
import io.cairn.log.proto.TermRequest;
import io.cairn.log.raft.LogState;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Computes a read index on the leader that covers every acknowledged write. It reads the term, checks readiness, reads
 * the commit index, and only then asks all voters for their terms. If a majority reports the same term, no other leader
 * can have committed anything before the request. One round runs at a time. Reads that arrive during a round wait for
 * the next, because only a round started after a read is valid for it.
 */
public final class ReadIndex {
    private final long self;
    private final LogState log;
    private final ApplyProgress progress;
    private final PeerCalls calls;
    private final Queue<CompletableFuture<Long>> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean running = new AtomicBoolean();
    private final AtomicLong rounds = new AtomicLong();

    public ReadIndex(long self, LogState log, ApplyProgress progress, PeerCalls calls) {
        this.self = self;
        this.log = log;
        this.progress = progress;
        this.calls = calls;
    }

    /** The last change at or below the confirmed commit index; fails with {@link UnavailableException}. Any thread. */
    public CompletableFuture<Long> index() {
        CompletableFuture<Long> index = new CompletableFuture<>();
        waiting.add(index);
        runNext();
        return index;
    }

    /**
     * Variant for a peer that sends its term with the request. That counts as its confirmation, so a three-peer cluster
     * needs no further round trip. Thread-safe.
     */
    CompletableFuture<Long> index(long asker, long itsTerm) {
        long term = log.term();
        if (itsTerm != term || !log.leadsReady()) {
            return index();
        }
        long commit = log.commit();
        TermTally tally = new TermTally(log.configuration(), self);
        tally.answer(asker, true);
        if (!tally.won() || log.term() != term) {
            return index();
        }
        CompletableFuture<Long> index = new CompletableFuture<>();
        whenApplied(commit, () -> index.complete(progress.lastChange()));
        return index;
    }

    private void whenApplied(long commit, Runnable then) {
        progress.appliedIndex().reach(commit).thenRun(then);
    }

    private void runNext() {
        while (!waiting.isEmpty() && running.compareAndSet(false, true)) {
            List<CompletableFuture<Long>> joined = new ArrayList<>();
            CompletableFuture<Long> next;
            while ((next = waiting.poll()) != null) {
                joined.add(next);
            }
            if (joined.isEmpty()) {
                running.set(false);
            } else {
                run(joined);
            }
        }
    }

    private void run(List<CompletableFuture<Long>> joined) {
        long term = log.term();
        if (!log.leadsReady()) {
            finish(joined, term, 0, UnavailableException.Reason.NO_LEADER);
            return;
        }
        long commit = log.commit();
        TermTally tally = new TermTally(log.configuration(), self);
        List<Long> others = tally.others(self);
        if (others.isEmpty()) {
            finish(joined, term, commit, tally.won() ? null : UnavailableException.Reason.NO_LEADER);
            return;
        }
        AtomicBoolean over = new AtomicBoolean();
        long round = rounds.incrementAndGet();
        for (long peer : others) {
            ask(peer, round, term).thenAccept(same -> {
                Boolean won = count(tally, peer, same);
                if (won != null && over.compareAndSet(false, true)) {
                    finish(joined, term, commit, won ? null : UnavailableException.Reason.LEADER_CHANGED);
                }
            });
        }
    }

    /** Null while it is undecided. */
    private Boolean count(TermTally tally, long peer, boolean sameTerm) {
        synchronized (tally) {
            tally.answer(peer, sameTerm);
            if (tally.won()) {
                return true;
            }
            return tally.complete(self) ? false : null;
        }
    }

    private CompletableFuture<Boolean> ask(long peer, long round, long term) {
        PeerRequest.Builder request =
                PeerRequest.newBuilder().setTerm(TermRequest.newBuilder().setRound(round));
        return calls.quickCall(peer, request, ReadLimits.TERM_TIMEOUT)
                .thenApply(answer ->
                        answer.getTerm().getRound() == round && answer.getTerm().getTerm() == term)
                .exceptionally(silent -> false);
    }

    private void finish(
            List<CompletableFuture<Long>> joined, long term, long commit, UnavailableException.Reason failure) {
        running.set(false);
        if (failure != null || log.term() != term) {
            UnavailableException.Reason reason = failure == null ? UnavailableException.Reason.LEADER_CHANGED : failure;
            joined.forEach(j -> j.completeExceptionally(new UnavailableException(reason)));
        } else {
            whenApplied(commit, () -> joined.forEach(j -> j.complete(progress.lastChange())));
        }
        runNext();
    }
}
