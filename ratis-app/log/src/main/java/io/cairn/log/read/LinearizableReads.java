package io.cairn.log.read;

import io.cairn.common.concurrent.DaemonThreads;
import io.cairn.log.Reads;
import io.cairn.log.Reads.TooStaleException;
import io.cairn.log.UnavailableException;
import io.cairn.log.metrics.SlowRequests;
import io.cairn.log.peer.PeerCalls;
import io.cairn.log.proto.BarrierRequest;
import io.cairn.log.proto.PeerRequest;
import io.cairn.log.raft.AppliedIndex;
import io.cairn.log.raft.LogState;
import io.cairn.log.read.ReadRound.WaitingRead;
import io.cairn.statemachine.TokenKey;
import io.cairn.statemachine.store.Store;
import io.cairn.statemachine.store.View;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes reads linearizable on any peer: gets a read index from the leader that covers all acknowledged writes and waits
 * for the published view to reach it. Reads that arrive while a request is in flight share the next one.
 */
public final class LinearizableReads implements Reads, AutoCloseable {
    private final long self;
    private final long timeoutNanos;
    private final LogState log;
    private final Store store;
    private final AppliedIndex applied;
    private final ReadIndex leaderBarrier;
    private final PeerCalls calls;
    private final BooleanSupplier cutOff;
    private final SlowRequests slow;
    private final Queue<WaitingRead> waiting = new ConcurrentLinkedQueue<>();
    /** Rounds whose reads are dequeued but not yet completed. */
    private final Set<ReadRound> inProgress = ConcurrentHashMap.newKeySet();

    private final Freshness freshness = new Freshness();
    private final AtomicInteger count = new AtomicInteger();
    private final AtomicBoolean running = new AtomicBoolean();
    private final AtomicBoolean polling = new AtomicBoolean();
    private final ScheduledExecutorService thread;
    private volatile boolean closed;

    /** @param cutOff whether this peer rejects entries, in which case reads must not wait for an apply */
    public LinearizableReads(
            long self,
            LogState log,
            Store store,
            AppliedIndex applied,
            ReadIndex leaderBarrier,
            PeerCalls calls,
            BooleanSupplier cutOff,
            SlowRequests slow) {
        this(self, log, store, applied, leaderBarrier, calls, cutOff, slow, ReadLimits.REQUEST_TIMEOUT);
    }

    /** @param timeout the read timeout */
    LinearizableReads(
            long self,
            LogState log,
            Store store,
            AppliedIndex applied,
            ReadIndex leaderBarrier,
            PeerCalls calls,
            BooleanSupplier cutOff,
            SlowRequests slow,
            Duration timeout) {
        this.cutOff = cutOff;
        this.slow = slow;
        this.timeoutNanos = timeout.toNanos();
        this.self = self;
        this.log = log;
        this.store = store;
        this.applied = applied;
        this.leaderBarrier = leaderBarrier;
        this.calls = calls;
        this.thread = DaemonThreads.scheduler("read-barrier");
    }

    @Override
    public @Nullable TokenKey tokenKey() {
        return store.tokenKey();
    }

    @Override
    public View local() {
        return store.view();
    }

    @Override
    public CompletableFuture<View> fresh(Duration atMost) {
        // Order matters: proof, view, then clock. A view is at least as fresh as a proof read before it.
        long proof = freshness.proof();
        View view = store.view();
        if (freshness.isWithin(proof, atMost)) {
            return CompletableFuture.completedFuture(view);
        }
        view.close();
        return barrier(Math.min(timeoutNanos, ReadLimits.PROOF_TIMEOUT.toNanos()))
                .exceptionally(failure -> {
                    throw isNoProof(failure)
                            ? new TooStaleException(freshness.age(freshness.proof()), atMost)
                            : failed(failure);
                });
    }

    private static boolean isNoProof(Throwable failure) {
        return failure instanceof UnavailableException unavailable
                && (unavailable.reason() == UnavailableException.Reason.TIMED_OUT
                        || unavailable.reason() == UnavailableException.Reason.NOT_READY);
    }

    private static RuntimeException failed(Throwable failure) {
        return failure instanceof RuntimeException known ? known : new CompletionException(failure);
    }

    @Override
    public CompletableFuture<View> linearizable() {
        return barrier(timeoutNanos);
    }

    /** An index that covers every write acknowledged before the call. No retries; fails if no leader can confirm it. */
    public CompletableFuture<Long> index() {
        return askLeader();
    }

    private CompletableFuture<View> barrier(long withinNanos) {
        if (cutOff.getAsBoolean()) {
            return CompletableFuture.failedFuture(new UnavailableException(UnavailableException.Reason.NOT_READY));
        }
        CompletableFuture<View> view = new CompletableFuture<>();
        if (count.incrementAndGet() > ReadLimits.WAITING_MAX) {
            count.decrementAndGet();
            return CompletableFuture.failedFuture(
                    new UnavailableException(UnavailableException.Reason.TOO_MANY_REQUESTS));
        }
        long now = System.nanoTime();
        waiting.add(new WaitingRead(view, now, now + withinNanos));
        if (closed) {
            stop();
        } else {
            schedulePoll();
            runNext();
        }
        return view;
    }

    /** Schedules timeout checks only while reads are waiting. */
    private void schedulePoll() {
        if (!polling.get() && polling.compareAndSet(false, true)) {
            try {
                thread.schedule(this::look, ReadLimits.POLL_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
            } catch (RejectedExecutionException closing) {
                stop();
            }
        }
    }

    private void look() {
        failExpired();
        polling.set(false);
        if (count.get() > 0) {
            schedulePoll();
        }
    }

    private void runNext() {
        while (!waiting.isEmpty() && running.compareAndSet(false, true)) {
            List<WaitingRead> joined = new ArrayList<>();
            WaitingRead next;
            while ((next = waiting.poll()) != null) {
                joined.add(next);
            }
            if (joined.isEmpty()) {
                running.set(false);
            } else {
                ask(new ReadRound(joined));
            }
        }
    }

    private void ask(ReadRound round) {
        inProgress.add(round);
        long asked = freshness.now();
        askLeader().whenComplete((index, failure) -> {
            running.set(false);
            if (failure == null) {
                round.knowsIndex();
                applied.reach(index).thenRun(() -> {
                    freshness.proved(asked);
                    answer(round);
                });
            } else {
                again(round);
            }
            runNext();
        });
    }

    private CompletableFuture<Long> askLeader() {
        // Sending the term lets the leader respond at once.
        long term = log.term();
        long leader = log.leader();
        if (leader == 0) {
            return CompletableFuture.failedFuture(new UnavailableException(UnavailableException.Reason.NO_LEADER));
        }
        if (leader == self) {
            return leaderBarrier.index();
        }
        return calls.quickCall(
                        leader,
                        PeerRequest.newBuilder()
                                .setBarrier(BarrierRequest.newBuilder().setTerm(term)),
                        ReadLimits.BARRIER_TIMEOUT)
                .thenApply(answer -> answer.getBarrier().getIndex());
    }

    private void answer(ReadRound round) {
        inProgress.remove(round);
        List<WaitingRead> reads = round.takeAll();
        if (reads.isEmpty()) {
            return;
        }
        long now = System.nanoTime();
        long since = now;
        for (WaitingRead read : reads) {
            since = Math.min(since, read.sinceNanos());
            count.decrementAndGet();
            View view = store.view();
            if (!read.view().complete(view)) {
                view.close();
            }
        }
        long oldest = since;
        slow.took(now - oldest, () -> round.explain(oldest, reads.size(), now));
    }

    /** Requeues the reads for the next round, because the leader changed or did not respond. */
    private void again(ReadRound round) {
        thread.schedule(
                () -> {
                    inProgress.remove(round);
                    waiting.addAll(round.takeAll());
                    runNext();
                },
                ReadLimits.RETRY_AFTER.toMillis(),
                TimeUnit.MILLISECONDS);
    }

    /** Each read has its own deadline, whether it is queued or in a round. */
    private void failExpired() {
        long now = System.nanoTime();
        for (ReadRound round : inProgress) {
            round.takeExpired(now).forEach(read -> fail(read, round.whyLate()));
            if (round.isEmpty()) {
                inProgress.remove(round);
            }
        }
        for (WaitingRead read : waiting) {
            if (read.isExpired(now) && waiting.remove(read)) {
                fail(read, UnavailableException.Reason.TIMED_OUT);
            }
        }
    }

    private void fail(WaitingRead read, UnavailableException.Reason reason) {
        count.decrementAndGet();
        read.view().completeExceptionally(new UnavailableException(reason));
        long waited = System.nanoTime() - read.sinceNanos();
        slow.took(waited, () -> "a linearizable read failed after " + SlowRequests.millis(waited) + ": " + reason);
    }

    @Override
    public void close() {
        closed = true;
        thread.shutdownNow();
        stop();
    }

    private void stop() {
        WaitingRead next;
        while ((next = waiting.poll()) != null) {
            fail(next, UnavailableException.Reason.STOPPED);
        }
        for (ReadRound round : inProgress) {
            round.takeAll().forEach(read -> fail(read, UnavailableException.Reason.STOPPED));
        }
    }
}
