package io.cairn.consensus.read;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.ReadBarrier;
import io.cairn.consensus.TooStaleException;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.metrics.SlowRequests;
import io.cairn.consensus.raft.AppliedIndex;
import io.cairn.consensus.read.ReadRound.WaitingRead;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * Makes reads linearizable on any peer. It gets a read index from the leader that covers all acknowledged writes, and
 * waits for the applied index to reach that index. Reads that arrive while a request is in flight share the next one.
 */
public final class LinearizableReads implements ReadBarrier, AutoCloseable {
    /** A request for a read index, and the term in which it was sent. */
    private record Request(long term, CompletableFuture<Long> index) {}

    /** No log has a control character in its name. */
    private static final List<String> NO_LOGS = List.of("\0");

    private final AppliedIndex applied;
    private final ReadIndex readIndex;
    private final BooleanSupplier cutOff;
    private final SlowRequests slow;
    private final Clock clock;
    private final Scheduler timer;
    private final Freshness freshness;
    private final RoundBatcher<WaitingRead> rounds;

    /** Rounds whose reads are dequeued but not yet completed, oldest first. */
    private final Queue<ReadRound> inProgress = new ConcurrentLinkedQueue<>();

    private final AtomicInteger count = new AtomicInteger();
    private final AtomicBoolean polling = new AtomicBoolean();
    private volatile Request latest = new Request(0, CompletableFuture.completedFuture(0L));
    /** Whether a read other than a {@link #heartbeat} has arrived since the last round began. */
    private final AtomicBoolean hasReader = new AtomicBoolean();

    private volatile List<String> subscribedPrefixes = List.of();
    private volatile boolean closed;

    /**
     * @param cutOff whether this peer rejects entries, in which case reads must not wait for an apply
     * @param starter sends each request for a read index. Reads that arrive before a request is sent share that
     *     request.
     */
    public LinearizableReads(
            AppliedIndex applied,
            ReadIndex readIndex,
            BooleanSupplier cutOff,
            SlowRequests slow,
            Clock clock,
            Scheduler timer,
            Executor starter) {
        this.rounds = new RoundBatcher<>(this::run, starter);
        this.applied = applied;
        this.readIndex = readIndex;
        this.cutOff = cutOff;
        this.slow = slow;
        this.clock = clock;
        this.timer = timer;
        this.freshness = new Freshness(clock);
    }

    @Override
    public CompletableFuture<Long> fresh(Duration atMost) {
        if (freshness.isWithin(freshness.proof(), atMost)) {
            return CompletableFuture.completedFuture(applied.get());
        }
        return barrier(ReadLimits.PROOF_TIMEOUT).exceptionally(failure -> {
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
    public CompletableFuture<Long> linearizable() {
        return barrier(ReadLimits.REQUEST_TIMEOUT);
    }

    @Override
    public CompletableFuture<Long> heartbeat(List<String> logPrefixes) {
        subscribedPrefixes = logPrefixes;
        return enqueue(ReadLimits.REQUEST_TIMEOUT);
    }

    /** Renews the proof of the local state's age without counting as a reader. Completes once that index is applied. */
    CompletableFuture<?> probe() {
        long requested = freshness.now();
        List<String> prefixes = subscribedPrefixes;
        return readIndex
                .fromLeader(prefixes.isEmpty() ? NO_LOGS : prefixes)
                .thenCompose(applied::reach)
                .thenRun(() -> freshness.proved(requested));
    }

    /** Returns the time since the local state was last known to be up to date; empty if it never was. */
    Optional<Duration> age() {
        return Optional.ofNullable(freshness.age(freshness.proof()));
    }

    private CompletableFuture<Long> barrier(Duration timeout) {
        hasReader.set(true);
        return enqueue(timeout);
    }

    private CompletableFuture<Long> enqueue(Duration timeout) {
        if (cutOff.getAsBoolean()) {
            return CompletableFuture.failedFuture(new UnavailableException(UnavailableException.Reason.NOT_READY));
        }
        CompletableFuture<Long> index = new CompletableFuture<>();
        if (count.incrementAndGet() > ReadLimits.WAITING_MAX) {
            count.decrementAndGet();
            return CompletableFuture.failedFuture(
                    new UnavailableException(UnavailableException.Reason.TOO_MANY_REQUESTS));
        }
        long now = clock.nanoTime();
        rounds.waiting().add(new WaitingRead(index, now, now + timeout.toNanos()));
        if (closed) {
            stop();
        } else {
            schedulePoll();
            rounds.startNext();
        }
        return index;
    }

    /** Schedules timeout checks only while reads are waiting. */
    private void schedulePoll() {
        if (!polling.get() && polling.compareAndSet(false, true)) {
            timer.schedule(ReadLimits.POLL_INTERVAL, this::poll);
        }
    }

    private void poll() {
        failExpired();
        long term = readIndex.term();
        cancelRequestBefore(term);
        inProgress.stream().filter(round -> round.isOutdated(term)).toList().forEach(this::retry);
        polling.set(false);
        if (count.get() > 0) {
            schedulePoll();
        }
    }

    /** A former leader may never respond, and no other request is sent until this one has completed. */
    private void cancelRequestBefore(long term) {
        Request request = latest;
        if (request.term() < term) {
            request.index().cancel(false);
        }
    }

    private void run(List<WaitingRead> reads) {
        long term = readIndex.term();
        ReadRound round = new ReadRound(reads, term, clock.nanoTime());
        inProgress.add(round);
        if (closed) {
            // This object may have been closed while these reads were neither queued nor in progress.
            stop();
            return;
        }
        long requested = freshness.now();
        Request request =
                new Request(term, readIndex.fromLeader(hasReader.getAndSet(false) ? List.of() : subscribedPrefixes));
        latest = request;
        request.index().whenComplete((index, failure) -> {
            rounds.finished();
            if (failure == null) {
                round.receivedIndex(clock.nanoTime());
                applied.reach(index).thenRun(() -> {
                    freshness.proved(requested);
                    respond(round);
                });
            } else {
                timer.schedule(ReadLimits.RETRY_AFTER, () -> retry(round));
            }
            rounds.startNext();
        });
    }

    private void respond(ReadRound round) {
        inProgress.remove(round);
        List<WaitingRead> reads = round.takeAll();
        if (reads.isEmpty()) {
            return;
        }
        long now = clock.nanoTime();
        long since = now;
        for (WaitingRead read : reads) {
            since = read.sinceNanos() - since < 0 ? read.sinceNanos() : since;
            count.decrementAndGet();
            read.index().complete(applied.get());
        }
        long oldest = since;
        slow.took(now - oldest, () -> round.explain(oldest, reads.size(), now));
    }

    /** Requeues the reads for the next round, because the leader changed or did not respond. */
    private void retry(ReadRound round) {
        inProgress.remove(round);
        rounds.waiting().addAll(round.takeAll());
        rounds.startNext();
    }

    /** Fails the reads that have timed out. Each read has its own deadline, whether it is queued or in a round. */
    private void failExpired() {
        long now = clock.nanoTime();
        for (ReadRound round : inProgress) {
            round.takeExpired(now).forEach(read -> fail(read, round.whyLate()));
        }
        inProgress.removeIf(ReadRound::isEmpty);
        for (WaitingRead read : rounds.waiting()) {
            if (read.isExpired(now) && rounds.waiting().remove(read)) {
                fail(read, UnavailableException.Reason.TIMED_OUT);
            }
        }
    }

    private void fail(WaitingRead read, UnavailableException.Reason reason) {
        count.decrementAndGet();
        read.index().completeExceptionally(new UnavailableException(reason));
        long waited = clock.nanoTime() - read.sinceNanos();
        slow.took(waited, () -> "a linearizable read failed after " + SlowRequests.millis(waited) + ": " + reason);
    }

    @Override
    public void close() {
        closed = true;

        stop();
    }

    private void stop() {
        WaitingRead next;
        while ((next = rounds.waiting().poll()) != null) {
            fail(next, UnavailableException.Reason.STOPPED);
        }
        for (ReadRound round : inProgress) {
            round.takeAll().forEach(read -> fail(read, UnavailableException.Reason.STOPPED));
        }
    }
}
