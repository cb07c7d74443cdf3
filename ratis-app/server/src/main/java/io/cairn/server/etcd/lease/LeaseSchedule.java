package io.cairn.server.etcd.lease;

import io.cairn.common.concurrent.Backoff;
import io.cairn.consensus.UnavailableException;
import io.cairn.server.etcd.lease.LeaseChanges.LeaseChange;
import io.cairn.store.View;
import io.cairn.store.command.BatchResult;
import io.cairn.store.model.Lease;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The lease deadlines for one term of this peer's leadership, brought up to date on access. Thread-safe. */
final class LeaseSchedule {
    /**
     * Returned by {@link #restart} once a lease's expiry has been proposed. Soon either the lease is revoked or this
     * peer loses leadership.
     */
    static final long EXPIRING = -1;

    /** Returned by {@link #restart} for a lease that does not exist. */
    static final long UNKNOWN = 0;

    /** @param seconds the remaining TTL; meaningless if the lease is unknown */
    record Left(boolean known, long seconds) {}

    /** @param pauseMillis time until more leases are due */
    record Due(List<Lease> leases, long pauseMillis) {}

    private final LongSupplier currentTerm;
    private final LongSupplier millis;
    private final LeaseChanges changes;
    /** The lease deadlines of the tracked term. This object's lock guards this field and the next two fields. */
    private Deadlines deadlines = new Deadlines();
    /** The term being tracked; 0 while this peer is not tracking leases. */
    private long term;
    /**
     * The index of the view from which the leases were loaded. The view already includes all changes up to this index.
     */
    private long readAt;
    /** The last term that ended, kept for handover to the next leader. */
    private Ended ended = new Ended(0, new Deadlines(), 0);

    /**
     * @param atMillis the time at which this peer noticed that the term had ended. The remaining TTLs are handed over
     *     as of this time, because clients may be unable to renew from then until the next leader takes over
     */
    private record Ended(long term, Deadlines deadlines, long atMillis) {}

    /**
     * @param currentTerm a supplier of the current Raft term
     * @param millis a monotonic clock
     */
    LeaseSchedule(LongSupplier currentTerm, LongSupplier millis) {
        this.currentTerm = currentTerm;
        this.millis = millis;
        this.changes = new LeaseChanges(millis);
    }

    /** Queues the lease changes of an applied entry. Apply thread only. */
    void applied(long index, List<BatchResult> applied) {
        if (changes.isFull()) {
            // The lessor thread is starved, so drain the queue here.
            synchronized (this) {
                drain();
            }
        }
        changes.applied(index, applied);
    }

    /** Returns the term being tracked, or 0 if none. */
    synchronized long term() {
        return term;
    }

    void end() {
        synchronized (this) {
            if (term != 0) {
                ended = new Ended(term, deadlines, millis.getAsLong());
            }
            term = 0;
            deadlines = new Deadlines();
        }
        changes.stop();
    }

    /**
     * Starts queueing lease changes. Call before taking the view for {@link #begin}, so that no change is missed in
     * between.
     */
    void collect() {
        changes.collect();
    }

    /**
     * Gives every lease in the view its full TTL plus the extension. Reading is slow, so it is done without the lock.
     */
    void begin(long leading, View view, long extensionMillis) {
        Deadlines all = new Deadlines();
        view.leases().forEach(lease -> all.assume(lease, fullTime(lease, millis.getAsLong()) + extensionMillis));
        synchronized (this) {
            if (!changes.isFull()) {
                deadlines = all;
                readAt = view.lastEntry().index();
                term = leading;
            }
        }
    }

    private static long fullTime(Lease lease, long from) {
        return from + TimeUnit.SECONDS.toMillis(lease.ttlSeconds());
    }

    /** The caller must hold the lock. */
    private void drain() {
        LeaseChange change;
        while (term != 0 && (change = changes.poll()) != null) {
            if (change.index() > readAt) {
                take(change);
            }
        }
    }

    private void take(LeaseChange change) {
        if (change instanceof LeaseChange.Granted granted) {
            deadlines.start(granted.lease(), fullTime(granted.lease(), granted.atMillis()));
        } else if (change instanceof LeaseChange.Revoked revoked) {
            deadlines.end(revoked.id());
        } else if (change instanceof LeaseChange.Failed failed) {
            Deadlines.Entry entry = deadlines.get(failed.lease().id());
            if (entry != null && entry.lease().equals(failed.lease()) && entry.expiring()) {
                deadlines.move(entry, millis.getAsLong() + pauseAfter(entry.attempts()));
            }
        }
    }

    private static long pauseAfter(int attempts) {
        return Backoff.delay(LeaseLimits.BACKOFF_MIN, LeaseLimits.BACKOFF_MAX, attempts)
                .toMillis();
    }

    /** Returns the leases past their deadline and marks them expiring. */
    synchronized Due takeDue(long leading, int max) {
        drain();
        long now = millis.getAsLong();
        renewDuringMigration(now);
        int limit = term == leading ? max : 0;
        List<Lease> due = deadlines.takeDue(now, limit).stream()
                .map(Deadlines.Entry::lease)
                .toList();
        long next = limit > 0 ? Math.max(1, deadlines.next() - now) : Long.MAX_VALUE;
        return new Due(due, next);
    }

    /**
     * Renews the due leases while a migration is in progress. See {@link Lease#MIGRATION}. The caller must hold the
     * lock.
     */
    private void renewDuringMigration(long now) {
        if (isMigrating()) {
            deadlines.due(now).stream()
                    .filter(entry -> !entry.lease().equals(Lease.MIGRATION))
                    .forEach(entry -> deadlines.renew(entry, fullTime(entry.lease(), now)));
        }
    }

    private boolean isMigrating() {
        Deadlines.Entry entry = deadlines.get(Lease.MIGRATION.id());
        return entry != null && entry.lease().equals(Lease.MIGRATION);
    }

    /** Reports an expiry that could not be proposed, was only partly applied, or has an unknown outcome. */
    void failed(Lease lease) {
        changes.add(new LeaseChange.Failed(Long.MAX_VALUE, lease));
    }

    /**
     * Renews leases. Returns for each, in order: seconds granted, {@link #UNKNOWN} or {@link #EXPIRING}. Fails with
     * {@link UnavailableException} if the term has changed.
     */
    synchronized List<Long> restart(List<Long> ids, long expected) {
        drain();
        check(expected);
        return ids.stream().map(this::restart).toList();
    }

    private long restart(long id) {
        Deadlines.Entry entry = deadlines.get(id);
        if (entry == null) {
            return UNKNOWN;
        }
        if (entry.expiring() || entry.at() <= millis.getAsLong() && !isMigrating()) {
            return EXPIRING;
        }
        deadlines.renew(entry, fullTime(entry.lease(), millis.getAsLong()));
        return entry.lease().ttlSeconds();
    }

    /** Returns the leases that have their full TTL only because this leader does not know their remaining time. */
    synchronized List<Lease> assumed(long leading) {
        return term == leading ? deadlines.assumed() : List.of();
    }

    /**
     * Applies the previous leader's remaining TTLs, except for leases renewed since. The remaining time is counted from
     * now, so a delayed response makes a lease expire later, never too early.
     *
     * @param left remaining milliseconds, in the same order; negative if unknown
     * @param minMillis minimum remaining time, so that a client that got no response during the leader change can
     *     renew. For example, with a minimum of 2 s, a lease with 1 s left gets 2 s, and a lease with 5 s left keeps 5
     *     s. Adding the minimum to the remaining time would let repeated leader changes keep a lease alive forever
     */
    synchronized void takeOver(long leading, List<Lease> leases, List<Long> left, long minMillis) {
        drain();
        long now = millis.getAsLong();
        for (int i = 0; i < leases.size() && term == leading; i++) {
            Deadlines.Entry entry = deadlines.get(leases.get(i).id());
            long at = now + Math.max(left.get(i), minMillis);
            if (left.get(i) >= 0
                    && entry != null
                    && entry.assumed()
                    && !entry.expiring()
                    && entry.lease().equals(leases.get(i))
                    && at < entry.at()) {
                deadlines.move(entry, at);
            }
        }
    }

    /**
     * Returns the remaining times of leases in the given term, for {@link #takeOver} by the next leader. The times
     * include every renewal that was acknowledged in that term, because this peer cannot acknowledge a renewal once a
     * majority knows of a later term.
     *
     * @param grants indexes of the grants, in the order of the ids
     * @return milliseconds left, negative where unknown; null if this peer tracked no leases in that term, or did so
     *     before its last restart
     */
    synchronized @Nullable List<Long> handOver(long of, List<Long> ids, List<Long> grants) {
        if (of == 0 || (of != term && of != ended.term())) {
            return null;
        }
        drain();
        Deadlines last = of == term ? deadlines : ended.deadlines();
        long at = of == term ? millis.getAsLong() : ended.atMillis();
        return IntStream.range(0, ids.size())
                .mapToObj(i -> leftAt(at, last.get(ids.get(i)), grants.get(i)))
                .toList();
    }

    private static long leftAt(long millis, Deadlines.@Nullable Entry entry, long granted) {
        if (entry == null || entry.lease().granted() != granted) {
            return -1;
        }
        return entry.expiring() ? 0 : Math.max(0, entry.at() - millis);
    }

    /** Returns the remaining TTLs, in the order of the ids. Fails like {@link #restart}. */
    synchronized List<Left> left(List<Long> ids, long expected) {
        drain();
        check(expected);
        return ids.stream().map(this::left).toList();
    }

    private Left left(long id) {
        Deadlines.Entry entry = deadlines.get(id);
        if (entry == null) {
            return new Left(false, 0);
        }
        // An overdue lease has 0 seconds left, because clients take -1 to mean that the lease does not exist.
        long left = entry.expiring() ? 0 : Math.max(0, entry.at() - millis.getAsLong());
        return new Left(true, TimeUnit.MILLISECONDS.toSeconds(left));
    }

    /**
     * Returns the results of {@link #restart}, but with {@link #UNKNOWN} for each lease that has been revoked since
     * that call. Such a renewal must not succeed, because another peer may have acknowledged the revocation before the
     * renewal began. Fails like {@link #restart}.
     */
    synchronized List<Long> confirmed(List<Long> ids, List<Long> results, long expected) {
        drain();
        check(expected);
        return IntStream.range(0, ids.size())
                .mapToObj(i -> deadlines.get(ids.get(i)) == null ? UNKNOWN : results.get(i))
                .toList();
    }

    /** The caller must hold the lock. */
    private void check(long expected) {
        if (term == 0) {
            throw new UnavailableException(UnavailableException.Reason.NO_LEADER);
        }
        if (term != expected || currentTerm.getAsLong() != expected) {
            throw new UnavailableException(UnavailableException.Reason.LEADER_CHANGED);
        }
    }
}
