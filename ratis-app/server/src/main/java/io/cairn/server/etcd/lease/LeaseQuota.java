package io.cairn.server.etcd.lease;

import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.consensus.UnavailableException;
import io.cairn.store.View;
import io.cairn.store.command.BatchResult;
import io.cairn.store.command.Envelope;
import io.cairn.store.command.Trait;
import io.cairn.store.model.Outcome;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Rejects lease grants beyond the number of leases that this peer could hold as the leader, since the leader keeps
 * every deadline on its heap. Otherwise each new leader would run out of memory in turn. Each user has a share of that
 * number. Grants that are already in flight may exceed the limit. Thread-safe.
 */
final class LeaseQuota {
    private static final Logger LOG = LoggerFactory.getLogger(LeaseQuota.class);

    private final long leasesMax;
    private final Supplier<View> views;

    private final AtomicBoolean warned = new AtomicBoolean();

    /** The number of leases in the store. Only the apply thread writes it. */
    private final AtomicLong leases = new AtomicLong();

    /** The index of the last entry that {@link #leases} includes; -1 before the first count. Apply thread only. */
    private long counted = -1;

    LeaseQuota(long leasesMax, Supplier<View> views) {
        this.leasesMax = leasesMax;
        this.views = views;
    }

    Proposals before(Proposals next) {
        return (sent, requester) -> propose(sent, requester, next);
    }

    private CompletableFuture<Outcome> propose(Envelope sent, Requester requester, Proposals next) {
        if (isOverQuota(sent)) {
            if (warned.compareAndSet(false, true)) {
                LOG.warn(
                        "rejecting new leases from {}: the cluster has {} leases, and --memory-limit allows {},"
                                + " which all users share",
                        requester.client(),
                        leases.get(),
                        leasesMax);
            }
            return CompletableFuture.failedFuture(
                    new UnavailableException(UnavailableException.Reason.TOO_MANY_REQUESTS));
        }
        return next.propose(sent, requester);
    }

    private boolean isOverQuota(Envelope sent) {
        if (!sent.command().terms().has(Trait.CREATES_LEASE)) {
            return false;
        }
        if (sent.by() == null) {
            return leases.get() >= leasesMax;
        }
        try (View view = views.get()) {
            long own = view.leasesOf(sent.user());
            return !view.tenant(sent.by()).mayHold(own + 1, leases.get() - own, leasesMax);
        }
    }

    /**
     * Updates the lease count. Call on the apply thread, once the entry is published. If entries were skipped since the
     * last count, for example because a snapshot was installed, this method counts all leases again.
     */
    void applied(long index, List<BatchResult> applied) {
        if (index == counted + 1) {
            long change = 0;
            for (BatchResult batch : applied) {
                change += batch instanceof BatchResult.Executed executed ? change(executed.outcomes()) : 0;
            }
            leases.addAndGet(change);
            counted = index;
        } else if (index > counted) {
            try (View view = views.get()) {
                leases.set(view.leases().size());
                counted = view.lastEntry().index();
            }
        }
    }

    private static long change(List<Outcome> outcomes) {
        long change = 0;
        for (Outcome outcome : outcomes) {
            if (outcome instanceof Outcome.Granted) {
                change++;
            } else if (outcome instanceof Outcome.Revoked) {
                change--;
            }
        }
        return change;
    }
}
