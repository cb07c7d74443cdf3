package io.cairn.server.etcd.lease;

import io.cairn.store.model.Lease;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Lease deadlines, in milliseconds of one monotonic clock. Not thread-safe. */
final class Deadlines {
    /** A lease and its deadline. */
    static final class Entry {
        private final Lease lease;
        private long at;
        private int attempts;
        private boolean assumed;

        private Entry(Lease lease, long at) {
            this.lease = lease;
            this.at = at;
        }

        Lease lease() {
            return lease;
        }

        /** Returns the expiry time or, once the expiry has been proposed, the retry time. */
        long at() {
            return at;
        }

        /** Returns whether the lease's expiry has been proposed; if so, the lease cannot be renewed in this term. */
        boolean expiring() {
            return attempts > 0;
        }

        /**
         * Returns whether this leader only assumed the deadline when it took over, and the lease has not been renewed
         * since.
         */
        boolean assumed() {
            return assumed;
        }

        int attempts() {
            return attempts;
        }
    }

    private final Map<Long, Entry> byId = new HashMap<>();
    private final TreeSet<Entry> byTime =
            new TreeSet<>(Comparator.comparingLong(Entry::at).thenComparingLong(entry -> entry.lease.id()));

    /** Replaces any existing entry for the lease id. */
    Entry start(Lease lease, long at) {
        end(lease.id());
        Entry entry = new Entry(lease, at);
        byId.put(lease.id(), entry);
        byTime.add(entry);
        return entry;
    }

    /** Starts an assumed deadline for a lease inherited from an earlier leader. */
    void assume(Lease lease, long at) {
        start(lease, at).assumed = true;
    }

    void renew(Entry entry, long at) {
        entry.assumed = false;
        move(entry, at);
    }

    List<Lease> assumed() {
        return byId.values().stream().filter(Entry::assumed).map(Entry::lease).toList();
    }

    void end(long id) {
        Entry entry = byId.remove(id);
        if (entry != null) {
            byTime.remove(entry);
        }
    }

    @Nullable
    Entry get(long id) {
        return byId.get(id);
    }

    int size() {
        return byId.size();
    }

    void move(Entry entry, long at) {
        byTime.remove(entry);
        entry.at = at;
        byTime.add(entry);
    }

    /**
     * Returns the due leases, earliest first, and marks them expiring. Such a lease becomes due again only after
     * {@link #move} gives it a new deadline.
     */
    List<Entry> takeDue(long now, int max) {
        List<Entry> due = new ArrayList<>();
        while (due.size() < max && !byTime.isEmpty() && byTime.first().at <= now) {
            Entry entry = byTime.pollFirst();
            entry.attempts++;
            due.add(entry);
        }
        return due;
    }

    /** Returns the leases that are due, earliest first. Changes nothing. */
    List<Entry> due(long now) {
        return byTime.stream().takeWhile(entry -> entry.at <= now).toList();
    }

    /** Returns the next deadline, or {@link Long#MAX_VALUE} if there is none. */
    long next() {
        return byTime.isEmpty() ? Long.MAX_VALUE : byTime.first().at;
    }
}
