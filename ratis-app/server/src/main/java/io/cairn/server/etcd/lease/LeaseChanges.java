package io.cairn.server.etcd.lease;

import io.cairn.store.command.BatchResult;
import io.cairn.store.model.Lease;
import io.cairn.store.model.Outcome;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** A queue of lease changes. The apply thread adds without blocking; the lessor consumes. */
final class LeaseChanges {
    private final LongSupplier millis;
    private final ConcurrentLinkedQueue<LeaseChange> queue = new ConcurrentLinkedQueue<>();
    private final AtomicInteger count = new AtomicInteger();
    private volatile boolean collecting;

    /** @param millis the lessor's clock */
    LeaseChanges(LongSupplier millis) {
        this.millis = millis;
    }

    /** Starts queueing changes. Call before reading the leases, so that no change after the read is missed. */
    void collect() {
        collecting = true;
    }

    void stop() {
        collecting = false;
        while (poll() != null) {
            // Unlike clear(), polling keeps the count right.
        }
    }

    /**
     * Returns whether the queue is full. A full queue drops changes, so a lessor that is still loading the leases must
     * start over.
     */
    boolean isFull() {
        return count.get() >= LeaseLimits.CHANGES_MAX;
    }

    void applied(long index, List<BatchResult> applied) {
        if (!collecting || isFull()) {
            return;
        }
        for (BatchResult batch : applied) {
            if (batch instanceof BatchResult.Executed executed) {
                executed.outcomes().forEach(outcome -> add(index, outcome));
            }
        }
    }

    private void add(long index, Outcome outcome) {
        if (outcome instanceof Outcome.Granted granted) {
            add(new LeaseChange.Granted(index, granted.lease(), millis.getAsLong()));
        } else if (outcome instanceof Outcome.Revoked revoked) {
            add(new LeaseChange.Revoked(index, revoked.id()));
        }
    }

    void add(LeaseChange change) {
        queue.add(change);
        count.incrementAndGet();
    }

    @Nullable
    LeaseChange poll() {
        LeaseChange next = queue.poll();
        if (next != null) {
            count.decrementAndGet();
        }
        return next;
    }

    /** A change that the lessor needs to see, in Raft log order. */
    sealed interface LeaseChange {
        /** Returns the index of the entry that caused the change. */
        long index();

        /** @param atMillis the time at which this peer applied the grant */
        record Granted(long index, Lease lease, long atMillis) implements LeaseChange {}

        record Revoked(long index, long id) implements LeaseChange {}

        /** An expiry could not be proposed, was rejected, or its outcome is unknown. */
        record Failed(long index, Lease lease) implements LeaseChange {}
    }
}
