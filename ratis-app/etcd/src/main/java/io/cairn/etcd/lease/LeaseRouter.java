package io.cairn.etcd.lease;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.log.ClientId;
import io.cairn.log.UnavailableException;
import io.cairn.log.peer.PeerCalls;
import io.cairn.log.peer.PeerNetwork;
import io.cairn.log.propose.FairQueue;
import io.cairn.log.proto.LeaseRequest;
import io.cairn.log.proto.LeaseResponse;
import io.cairn.log.proto.PeerRequest;
import io.cairn.log.proto.PeerResponse;
import io.cairn.log.raft.AppliedIndex;
import io.cairn.log.raft.LogState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Routes this peer's lease requests to the leader, local or remote. One call is in flight at a time, batching the
 * requests that arrived during the previous one. After a leader change, requests are retried until their deadline.
 */
public final class LeaseRouter implements LeaseTimes, AutoCloseable {
    private final long self;
    private final long minTtlSeconds;
    private final LogState log;
    private final AppliedIndex applied;
    private final Lessor keeper;
    private final PeerCalls calls;

    /** Guarded by itself. */
    private final FairQueue<Question> waiting = new FairQueue<>();

    /** Unanswered requests: queued, in a call, or about to be retried. */
    private final AtomicInteger count = new AtomicInteger();

    private final AtomicBoolean running = new AtomicBoolean();
    private final Clock clock;
    private final Scheduler scheduler;

    /** Requests that wait for their retry. */
    private final Queue<Collection<Question>> delayed = new ConcurrentLinkedQueue<>();

    private volatile boolean closed;

    /** @param minTtl the minimum TTL granted; rounded up to seconds */
    LeaseRouter(
            PeerNetwork network,
            LogState log,
            AppliedIndex applied,
            Lessor keeper,
            Duration minTtl,
            Clock clock,
            Scheduler scheduler) {
        this.self = network.ownId();
        this.log = log;
        this.applied = applied;
        this.keeper = keeper;
        this.calls = network.calls();
        this.minTtlSeconds = Math.max(1, minTtl.plusSeconds(1).minusNanos(1).toSeconds());
        this.clock = clock;
        this.scheduler = scheduler;
    }

    @Override
    public long minTtlSeconds() {
        return minTtlSeconds;
    }

    @Override
    public CompletableFuture<Long> renew(long id, ClientId client) {
        CompletableFuture<Long> answer = new CompletableFuture<>();
        ask(new Question.Renew(id, client, deadline(), answer));
        return answer;
    }

    @Override
    public CompletableFuture<OptionalLong> secondsLeft(long id, ClientId client) {
        CompletableFuture<OptionalLong> answer = new CompletableFuture<>();
        ask(new Question.Left(id, client, deadline(), answer));
        return answer;
    }

    private long deadline() {
        return clock.nanoTime() + LeaseLimits.REQUEST_TIMEOUT.toNanos();
    }

    private void ask(Question question) {
        question.answer().whenComplete((answer, failure) -> count.decrementAndGet());
        Question refused;
        synchronized (waiting) {
            enqueue(question);
            refused = count.incrementAndGet() > LeaseLimits.WAITING_MAX ? waiting.pollLongest() : null;
        }
        if (refused != null) {
            refused.fail(UnavailableException.Reason.TOO_MANY_REQUESTS);
        }
        dispatch();
    }

    private void dispatch() {
        if (closed) {
            failAll();
        } else {
            runNext();
        }
    }

    private void enqueue(Question question) {
        synchronized (waiting) {
            waiting.add(question.client(), question, 1);
        }
    }

    private @Nullable Question poll() {
        synchronized (waiting) {
            return waiting.poll();
        }
    }

    private boolean hasWaiting() {
        synchronized (waiting) {
            return !waiting.isEmpty();
        }
    }

    private void runNext() {
        while (hasWaiting() && running.compareAndSet(false, true)) {
            List<Question> joined = take();
            if (joined.isEmpty()) {
                running.set(false);
            } else {
                run(joined);
            }
        }
    }

    private List<Question> take() {
        List<Question> joined = new ArrayList<>();
        Question next;
        while (joined.size() < LeaseLimits.CALL_MAX && (next = poll()) != null) {
            joined.add(next);
        }
        return joined;
    }

    private void run(List<Question> joined) {
        LeaseRequest.Builder request = LeaseRequest.newBuilder();
        for (Question question : joined) {
            if (question instanceof Question.Renew) {
                request.addRenew(question.id());
            } else {
                request.addLeft(question.id());
            }
        }
        call(request.build())
                .orTimeout(LeaseLimits.CALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((answer, failure) -> {
                    running.set(false);
                    if (failure == null) {
                        tell(joined, answer);
                    } else {
                        again(joined);
                    }
                    runNext();
                });
    }

    private CompletableFuture<LeaseResponse> call(LeaseRequest request) {
        long leader = log.leader();
        if (leader == 0) {
            return CompletableFuture.failedFuture(new UnavailableException(UnavailableException.Reason.NO_LEADER));
        }
        if (leader == self) {
            return LeaseCallService.answer(keeper, request);
        }
        return calls.quickCall(leader, PeerRequest.newBuilder().setLease(request), LeaseLimits.CALL_TIMEOUT)
                .thenApply(PeerResponse::getLease);
    }

    private void tell(List<Question> joined, LeaseResponse answer) {
        List<Question> later = new ArrayList<>();
        int renewed = 0;
        int left = 0;
        for (Question question : joined) {
            if (question instanceof Question.Renew renew) {
                long seconds = answer.getRenewed(renewed++);
                if (seconds == LeaseSchedule.EXPIRING) {
                    later.add(renew);
                } else {
                    renew.answer().complete(seconds);
                }
            } else if (question instanceof Question.Left asked) {
                boolean known = answer.getKnown(left);
                long seconds = answer.getLeft(left++);
                reach(asked, answer.getIndex(), known ? OptionalLong.of(seconds) : OptionalLong.empty());
            }
        }
        again(later);
    }

    private void reach(Question.Left asked, long index, OptionalLong seconds) {
        CompletableFuture<Void> reached = applied.reach(index);
        if (!reached.isDone()) {
            long timeout = Math.max(1, asked.deadlineNanos() - clock.nanoTime());
            asked.answer().orTimeout(timeout, TimeUnit.NANOSECONDS);
        }
        reached.thenRun(() -> asked.answer().complete(seconds));
    }

    /** Retries later: the leader changed, did not respond, or is about to revoke the lease. */
    private void again(Collection<Question> joined) {
        if (joined.isEmpty()) {
            return;
        }
        delayed.add(joined);
        scheduler.schedule(LeaseLimits.ASK_AGAIN_AFTER, this::requeueOldest);
        if (closed) {
            failAll();
        }
    }

    private void requeueOldest() {
        Collection<Question> joined = Objects.requireNonNullElse(delayed.poll(), List.of());
        long now = clock.nanoTime();
        for (Question question : joined) {
            if (question.expired(now)) {
                question.fail(
                        log.leader() == 0
                                ? UnavailableException.Reason.NO_LEADER
                                : UnavailableException.Reason.TIMED_OUT);
            } else {
                enqueue(question);
            }
        }
        dispatch();
    }

    private void failAll() {
        for (Collection<Question> joined = delayed.poll(); joined != null; joined = delayed.poll()) {
            joined.forEach(this::enqueue);
        }
        Question next;
        while ((next = poll()) != null) {
            next.fail(UnavailableException.Reason.STOPPED);
        }
    }

    /** Fails queued requests. Those in a call fail if the call does. */
    @Override
    public void close() {
        closed = true;
        scheduler.close();
        failAll();
    }

    /** A pending client request about one lease. */
    sealed interface Question {
        long id();

        ClientId client();

        long deadlineNanos();

        CompletableFuture<?> answer();

        default boolean expired(long nowNanos) {
            return nowNanos - deadlineNanos() >= 0;
        }

        default void fail(UnavailableException.Reason reason) {
            answer().completeExceptionally(new UnavailableException(reason));
        }

        /** @param answer seconds granted; 0 if there is no such lease */
        record Renew(long id, ClientId client, long deadlineNanos, CompletableFuture<Long> answer)
                implements Question {}

        /** @param answer whole seconds left; empty if there is no such lease */
        record Left(long id, ClientId client, long deadlineNanos, CompletableFuture<OptionalLong> answer)
                implements Question {}
    }
}
