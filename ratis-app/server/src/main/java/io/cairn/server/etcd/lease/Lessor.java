package io.cairn.server.etcd.lease;

import io.cairn.common.concurrent.Clock;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.consensus.Consensus;
import io.cairn.consensus.FailStop;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.raft.RaftState;
import io.cairn.store.View;
import io.cairn.store.command.BatchResult;
import io.cairn.store.leases.LeaseExpire;
import io.cairn.store.model.Lease;
import io.cairn.store.model.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Tracks lease deadlines while this peer is leader, and revokes expired leases. Starts once this peer has applied an
 * entry of its own term, and gives every lease its full TTL, because renewals are not in the Raft log. If the previous
 * leader is reachable, its remaining TTLs are used instead. A renewal is acknowledged only after a majority has
 * subsequently confirmed this peer's leadership. Any later leader therefore took over after the renewal. If that leader
 * does not know of the renewal, it gives the lease its full TTL, so the lease cannot expire early.
 */
final class Lessor implements AutoCloseable {
    /** Confirms this peer's leadership, and completes with an index that covers all writes acknowledged so far. */
    @FunctionalInterface
    interface Barrier {
        CompletableFuture<Long> index();
    }

    /** The previous leader, if it is still reachable. */
    @FunctionalInterface
    interface Predecessor {
        /**
         * Requests the remaining TTLs in batches.
         *
         * @param term the term in which the peer that responds must have been leader
         * @param results receives each batch of leases with their remaining milliseconds; negative if unknown
         */
        void requestTtls(long term, List<Lease> leases, BiConsumer<List<Lease>, List<Long>> results);
    }

    /**
     * The lessor's sources of information about this peer's leadership.
     *
     * @param termBefore a function that takes a term in which this peer leads, and returns the latest earlier term that
     *     has a Raft log entry, or 0 if that term is not known yet. For example, it maps 7 to 5 if term 6 has no entry.
     *     A leader of term 6 then never led a majority, and renewed nothing
     */
    record Leadership(RaftState raft, Barrier barrier, LongUnaryOperator termBefore, Predecessor predecessor) {}

    /** @param index the Raft log index of the state that was queried */
    record TimesToLive(long index, List<LeaseSchedule.Left> left) {}

    private final RaftState raft;
    private final Supplier<View> views;
    private final Leadership leadership;
    private final Proposals proposals;
    private final FailStop failStop;
    private final long extensionMillis;
    private final LeaseSchedule schedule;
    private final AtomicInteger expiring = new AtomicInteger();
    private final AtomicLong skippedMillis = new AtomicLong();
    private final Scheduler scheduler;
    private volatile boolean started;
    private volatile boolean closed;

    // Confined to the scheduler.
    private boolean handoverRequested;
    private Future<?> nextExpiry = CompletableFuture.completedFuture(null);

    /**
     * @param views supplies views of the published state
     * @param extension extra time that leases get on a leader change: roughly the duration of the change
     * @param scheduler runs the polls, which read the store; closed with this lessor
     */
    Lessor(
            Leadership leadership,
            Supplier<View> views,
            Proposals proposals,
            Duration extension,
            Clock clock,
            FailStop failStop,
            Scheduler scheduler) {
        this.leadership = leadership;
        this.raft = leadership.raft();
        this.views = views;
        this.proposals = proposals;
        this.extensionMillis = extension.toMillis();
        this.failStop = failStop;
        long origin = clock.nanoTime();
        this.schedule = new LeaseSchedule(
                raft::term, () -> TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - origin) + skippedMillis.get());
        this.scheduler = scheduler;
    }

    void start() {
        started = true;
        scheduler.every(LeaseLimits.POLL_INTERVAL, this::run);
        wake();
    }

    /** Advances the lease clock. For tests; thread-safe. */
    void skip(Duration time) {
        skippedMillis.addAndGet(time.toMillis());
        wake();
    }

    /** Polls without delay, for example because leadership may have changed. Thread-safe. */
    void wake() {
        if (started) {
            scheduler.execute(this::run);
        }
    }

    /** Queues the lease changes of an entry. Call on the apply thread, once the entry is published. */
    void applied(long index, List<BatchResult> applied) {
        schedule.applied(index, applied);
    }

    private void run() {
        try {
            nextExpiry.cancel(false);
            long pause = poll();
            if (pause <= LeaseLimits.POLL_INTERVAL.toMillis() * Consensus.IDLE_FACTOR) {
                // The next periodic poll may come too late.
                nextExpiry = scheduler.schedule(Duration.ofMillis(pause), this::run);
            }
        } catch (RuntimeException | Error e) {
            if (!closed) {
                scheduler.close();
                failStop.stop("expiring leases", e);
            }
        }
    }

    /** Runs one pass, and returns the milliseconds until the next lease expires. Call only on the scheduler. */
    long poll() {
        long leading = leadingTerm();
        if (leading != schedule.term()) {
            schedule.end();
            if (leading != 0) {
                begin(leading);
            }
        }
        if (leading != 0 && !handoverRequested) {
            requestHandover(leading);
        }
        return leading == 0 ? Long.MAX_VALUE : expireDue(leading);
    }

    /** Returns the current term if this peer is leader and knows all committed entries, otherwise 0. */
    private long leadingTerm() {
        long now = raft.term();
        return raft.leadsReady() && raft.term() == now ? now : 0;
    }

    private void begin(long leading) {
        schedule.collect();
        try (View view = views.get()) {
            schedule.begin(leading, view, extensionMillis);
        }
        handoverRequested = false;
    }

    private void requestHandover(long leading) {
        long before = leadership.termBefore().applyAsLong(leading);
        if (before == 0) {
            return;
        }
        handoverRequested = true;
        List<Lease> assumed = schedule.assumed(leading);
        if (assumed.isEmpty()) {
            return;
        }
        List<Long> own = handOver(
                before,
                assumed.stream().map(Lease::id).toList(),
                assumed.stream().map(Lease::granted).toList());
        if (own != null) {
            schedule.takeOver(leading, assumed, own, extensionMillis);
        } else {
            leadership.predecessor().requestTtls(before, assumed, (leases, left) -> {
                schedule.takeOver(leading, leases, left, extensionMillis);
                wake();
            });
        }
    }

    /** Serves the next leader's request; see {@link LeaseSchedule#handOver}. Thread-safe. */
    @Nullable
    List<Long> handOver(long term, List<Long> ids, List<Long> grants) {
        return schedule.handOver(term, ids, grants);
    }

    private long expireDue(long leading) {
        LeaseSchedule.Due due = schedule.takeDue(leading, LeaseLimits.EXPIRING_MAX - expiring.get());
        due.leases().forEach(lease -> expire(lease, leading));
        return due.pauseMillis();
    }

    /** Proposes the expiry of a lease. The term is checked when the entry is applied, so a late entry is harmless. */
    private void expire(Lease lease, long leading) {
        expiring.incrementAndGet();
        proposals
                .propose(new LeaseExpire(lease.id(), lease.granted(), leading), Requester.CLUSTER)
                .whenComplete((outcome, failure) -> settled(lease, outcome instanceof Outcome.Revoked));
    }

    /**
     * Handles the outcome of a proposed expiry, usually on the apply thread. A full revocation reaches the schedule as
     * a lease change; after any other outcome, including a partial revocation, the expiry is retried.
     */
    private void settled(Lease lease, boolean revoked) {
        if (!revoked) {
            schedule.failed(lease);
        }
        if (expiring.decrementAndGet() == LeaseLimits.EXPIRING_MAX / 2) {
            wake();
        }
    }

    /**
     * Renews leases. Returns for each, in order: seconds granted, {@link LeaseSchedule#UNKNOWN} or
     * {@link LeaseSchedule#EXPIRING}. Fails with {@link UnavailableException} if this peer is not, or no longer, the
     * leader. Thread-safe.
     */
    CompletableFuture<List<Long>> renew(List<Long> ids) {
        long before = trackedTerm();
        List<Long> first = schedule.restart(ids, before);
        return leadership.barrier().index().thenCompose(index -> {
            // Retry the unknown leases. Only after the barrier does this peer know every lease that was granted before
            // the request.
            List<Long> second = new ArrayList<>(first);
            boolean found = false;
            List<Long> again = schedule.restart(unknown(ids, first), before);
            for (int i = 0, next = 0; i < ids.size(); i++) {
                if (first.get(i) == LeaseSchedule.UNKNOWN) {
                    second.set(i, again.get(next));
                    found |= again.get(next++) > 0;
                }
            }
            return found
                    ? leadership.barrier().index().thenApply(later -> schedule.confirmed(ids, second, before))
                    : CompletableFuture.completedFuture(schedule.confirmed(ids, second, before));
        });
    }

    private static List<Long> unknown(List<Long> ids, List<Long> results) {
        List<Long> unknown = new ArrayList<>();
        for (int i = 0; i < ids.size(); i++) {
            if (results.get(i) == LeaseSchedule.UNKNOWN) {
                unknown.add(ids.get(i));
            }
        }
        return unknown;
    }

    /** Returns the remaining TTLs. Fails like {@link #renew}. Thread-safe. */
    CompletableFuture<TimesToLive> left(List<Long> ids) {
        long before = trackedTerm();
        return leadership.barrier().index().thenApply(index -> new TimesToLive(index, schedule.left(ids, before)));
    }

    private long trackedTerm() {
        long term = schedule.term();
        if (term == 0) {
            throw new UnavailableException(UnavailableException.Reason.NO_LEADER);
        }
        return term;
    }

    @Override
    public void close() {
        closed = true;
        scheduler.close();
    }
}
