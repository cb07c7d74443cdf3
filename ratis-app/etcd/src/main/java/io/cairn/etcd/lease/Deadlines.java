package io.cairn.etcd.lease;

import io.cairn.statemachine.Lease;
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
    static final class Held {
        private final Lease lease;
        private long at;
        private int attempts;
        private boolean assumed;

        private Held(Lease lease, long at) {
            this.lease = lease;
            this.at = at;
        }

        Lease lease() {
            return lease;
        }

        /** The expiry time or, once the expiry has been proposed, the retry time. */
        long at() {
            return at;
        }

        /** Whether its expiry has been proposed; if so, it cannot be renewed in this term. */
        boolean expiring() {
            return attempts > 0;
        }

        /** Whether the deadline is only this leader's assumption, with no renewal in this term. */
        boolean assumed() {
            return assumed;
        }

        int attempts() {
            return attempts;
        }
    }

    private final Map<Long, Held> byId = new HashMap<>();
    private final TreeSet<Held> byTime =
            new TreeSet<>(Comparator.comparingLong(Held::at).thenComparingLong(held -> held.lease.id()));

    /** Replaces any existing entry for the lease id. */
    void start(Lease lease, long at) {
        end(lease.id());
        Held held = new Held(lease, at);
        byId.put(lease.id(), held);
        byTime.add(held);
    }

    /** Like {@link #start}, for a lease inherited from an earlier leader. */
    void assume(Lease lease, long at) {
        start(lease, at);
        byId.get(lease.id()).assumed = true;
    }

    void renew(Held held, long at) {
        held.assumed = false;
        move(held, at);
    }

    List<Lease> assumed() {
        return byId.values().stream().filter(Held::assumed).map(Held::lease).toList();
    }

    void end(long id) {
        Held held = byId.remove(id);
        if (held != null) {
            byTime.remove(held);
        }
    }

    @Nullable
    Held get(long id) {
        return byId.get(id);
    }

    int size() {
        return byId.size();
    }

    void move(Held held, long at) {
        byTime.remove(held);
        held.at = at;
        byTime.add(held);
    }

    /** Returns the due leases, earliest first, and marks them expiring. They become due again only if moved. */
    List<Held> takeDue(long now, int max) {
        List<Held> due = new ArrayList<>();
        while (due.size() < max && !byTime.isEmpty() && byTime.first().at <= now) {
            Held held = byTime.pollFirst();
            held.attempts++;
            due.add(held);
        }
        return due;
    }

    /** The leases that are due, earliest first. Changes nothing. */
    List<Held> due(long now) {
        return byTime.stream().takeWhile(held -> held.at <= now).toList();
    }

    /** The next deadline, or {@link Long#MAX_VALUE} if there is none. */
    long next() {
        return byTime.isEmpty() ? Long.MAX_VALUE : byTime.first().at;
    }
}
