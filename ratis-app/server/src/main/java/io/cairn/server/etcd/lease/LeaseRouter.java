package io.cairn.server.etcd.lease;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.ClientId;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.peer.PeerCalls;
import io.cairn.consensus.peer.PeerNetwork;
import io.cairn.consensus.propose.FairQueue;
import io.cairn.consensus.raft.AppliedIndex;
import io.cairn.consensus.raft.RaftState;
import io.cairn.protocol.LeaseRequest;
import io.cairn.protocol.LeaseResponse;
import io.cairn.protocol.PeerRequest;
import io.cairn.protocol.PeerResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * Routes this peer's lease requests to the leader, local or remote. One call is in flight at a time, batching the
 * requests that arrived during the previous one. After a leader change, requests are retried until their deadline.
 */
final class LeaseRouter implements LeaseTimes, AutoCloseable {
    private final long self;
    private final long minTtlSeconds;
    private final RaftState raft;
    private final AppliedIndex applied;
    private final Lessor lessor;
    private final PeerCalls calls;

    /** The requests that wait for the next call to the leader. Synchronize on this queue to access it. */
    private final FairQueue<PendingRequest> waiting = new FairQueue<>();

    /** Pending requests: queued, in a call, or about to be retried. */
    private final AtomicInteger count = new AtomicInteger();

    private final AtomicBoolean running = new AtomicBoolean();
    private final Clock clock;
    private final Scheduler scheduler;

    /** Requests that wait for their retry. */
    private final Queue<Collection<PendingRequest>> delayed = new ConcurrentLinkedQueue<>();

    private volatile boolean closed;

    /** @param minTtl the minimum TTL granted; rounded up to seconds */
    LeaseRouter(
            PeerNetwork network,
            RaftState raft,
            AppliedIndex applied,
            Lessor lessor,
            Duration minTtl,
            Clock clock,
            Scheduler scheduler) {
        this.self = network.ownId();
        this.raft = raft;
        this.applied = applied;
        this.lessor = lessor;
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
        CompletableFuture<Long> result = new CompletableFuture<>();
        submit(new PendingRequest.Renew(id, client, deadline(), result));
        return result;
    }

    @Override
    public CompletableFuture<OptionalLong> secondsLeft(long id, ClientId client) {
        CompletableFuture<OptionalLong> result = new CompletableFuture<>();
        submit(new PendingRequest.Left(id, client, deadline(), result));
        return result;
    }

    private long deadline() {
        return clock.nanoTime() + LeaseLimits.REQUEST_TIMEOUT.toNanos();
    }

    private void submit(PendingRequest pending) {
        pending.result().whenComplete((response, failure) -> count.decrementAndGet());
        PendingRequest rejected;
        synchronized (waiting) {
            enqueue(pending);
            rejected = count.incrementAndGet() > LeaseLimits.WAITING_MAX ? waiting.pollLongest() : null;
        }
        if (rejected != null) {
            rejected.fail(UnavailableException.Reason.TOO_MANY_REQUESTS);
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

    private void enqueue(PendingRequest pending) {
        synchronized (waiting) {
            waiting.add(pending.client(), pending, 1);
        }
    }

    private @Nullable PendingRequest poll() {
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
            List<PendingRequest> batch = take();
            if (batch.isEmpty()) {
                running.set(false);
            } else {
                run(batch);
            }
        }
    }

    private List<PendingRequest> take() {
        List<PendingRequest> batch = new ArrayList<>();
        PendingRequest next;
        while (batch.size() < LeaseLimits.CALL_MAX && (next = poll()) != null) {
            batch.add(next);
        }
        return batch;
    }

    private void run(List<PendingRequest> batch) {
        LeaseRequest.Builder request = LeaseRequest.newBuilder();
        for (PendingRequest pending : batch) {
            if (pending instanceof PendingRequest.Renew) {
                request.addRenew(pending.id());
            } else {
                request.addLeft(pending.id());
            }
        }
        call(request.build())
                .orTimeout(LeaseLimits.CALL_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((response, failure) -> {
                    running.set(false);
                    if (failure == null) {
                        complete(batch, response);
                    } else {
                        retryLater(batch);
                    }
                    runNext();
                });
    }

    private CompletableFuture<LeaseResponse> call(LeaseRequest request) {
        long leader = raft.leader();
        if (leader == 0) {
            return CompletableFuture.failedFuture(new UnavailableException(UnavailableException.Reason.NO_LEADER));
        }
        if (leader == self) {
            return LeaseCallService.execute(lessor, request);
        }
        CompletableFuture<LeaseResponse> call = calls.quickCall(
                        leader, PeerRequest.newBuilder().setLease(request), LeaseLimits.CALL_TIMEOUT)
                .thenApply(PeerResponse::getLease);
        cancelAtLeaderChange(call, leader);
        return call;
    }

    /** A former leader may never respond, and a short lease could expire on the new leader before the timeout. */
    private void cancelAtLeaderChange(CompletableFuture<LeaseResponse> call, long leader) {
        Future<?> poll = scheduler.every(LeaseLimits.POLL_INTERVAL, () -> {
            long current = raft.leader();
            if (current != 0 && current != leader) {
                call.cancel(false);
            }
        });
        call.whenComplete((response, failure) -> poll.cancel(false));
    }

    private void complete(List<PendingRequest> batch, LeaseResponse response) {
        List<PendingRequest> later = new ArrayList<>();
        int renewed = 0;
        int left = 0;
        for (PendingRequest pending : batch) {
            if (pending instanceof PendingRequest.Renew renew) {
                long seconds = response.getRenewed(renewed++);
                if (seconds == LeaseSchedule.EXPIRING) {
                    later.add(renew);
                } else {
                    renew.result().complete(seconds);
                }
            } else if (pending instanceof PendingRequest.Left query) {
                boolean known = response.getKnown(left);
                long seconds = response.getLeft(left++);
                reach(query, response.getIndex(), known ? OptionalLong.of(seconds) : OptionalLong.empty());
            }
        }
        retryLater(later);
    }

    private void reach(PendingRequest.Left pending, long index, OptionalLong seconds) {
        CompletableFuture<Void> reached = applied.reach(index);
        if (!reached.isDone()) {
            long timeout = Math.max(1, pending.deadlineNanos() - clock.nanoTime());
            pending.result().orTimeout(timeout, TimeUnit.NANOSECONDS);
        }
        reached.thenRun(() -> pending.result().complete(seconds));
    }

    /**
     * Schedules a retry of the requests, because the leader changed, did not respond, or is about to revoke the lease.
     */
    private void retryLater(Collection<PendingRequest> batch) {
        if (batch.isEmpty()) {
            return;
        }
        delayed.add(batch);
        scheduler.schedule(LeaseLimits.RETRY_DELAY, this::requeueOldest);
        if (closed) {
            failAll();
        }
    }

    private void requeueOldest() {
        Collection<PendingRequest> batch = Objects.requireNonNullElse(delayed.poll(), List.of());
        long now = clock.nanoTime();
        for (PendingRequest pending : batch) {
            if (pending.expired(now)) {
                pending.fail(
                        raft.leader() == 0
                                ? UnavailableException.Reason.NO_LEADER
                                : UnavailableException.Reason.TIMED_OUT);
            } else {
                enqueue(pending);
            }
        }
        dispatch();
    }

    private void failAll() {
        for (Collection<PendingRequest> batch = delayed.poll(); batch != null; batch = delayed.poll()) {
            batch.forEach(this::enqueue);
        }
        PendingRequest next;
        while ((next = poll()) != null) {
            next.fail(UnavailableException.Reason.STOPPED);
        }
    }

    /** Fails queued requests. Requests that are already in a call to the leader fail if that call fails. */
    @Override
    public void close() {
        closed = true;
        scheduler.close();
        failAll();
    }

    /** A pending client request about one lease. */
    sealed interface PendingRequest {
        long id();

        ClientId client();

        long deadlineNanos();

        CompletableFuture<?> result();

        default boolean expired(long nowNanos) {
            return nowNanos - deadlineNanos() >= 0;
        }

        default void fail(UnavailableException.Reason reason) {
            result().completeExceptionally(new UnavailableException(reason));
        }

        /** @param result seconds granted; 0 if there is no such lease */
        record Renew(long id, ClientId client, long deadlineNanos, CompletableFuture<Long> result)
                implements PendingRequest {}

        /** @param result whole seconds left; empty if there is no such lease */
        record Left(long id, ClientId client, long deadlineNanos, CompletableFuture<OptionalLong> result)
                implements PendingRequest {}
    }
}
