package io.cairn.server.logs;

import io.cairn.common.Shard;
import io.cairn.consensus.MemoryPlan;
import io.cairn.server.budget.TenantShares;
import io.cairn.store.logs.LogListener;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Tenant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Notifies subscribers when their logs have changed. A waiting subscriber holds neither a thread nor a view.
 * Thread-safe.
 */
public final class Subscriptions implements LogListener {
    /** The most prefixes that the leader compares with each append. A peer with more asks for the appends to all logs. */
    private static final int PREFIXES_MAX = 64;

    private final TenantShares shares;

    /** The subscriptions by their logs. All shards of a prefix share an entry. */
    private final Map<LogSelector, Set<Subscription>> subscribed = new HashMap<>();

    /**
     * The number of prefix subscriptions for each prefix length. When a log changes, only the prefixes of its name that
     * have one of these lengths are looked up.
     */
    private final NavigableMap<Integer, Integer> prefixLengths = new TreeMap<>();

    private int count;

    /** The sequence number up to which all subscriptions have been notified of their changes. */
    private long sequence;

    public Subscriptions(MemoryPlan memory) {
        this.shares = new TenantShares(memory.subscribers());
    }

    /** The registration of one subscriber for its logs. A new subscription counts as changed. */
    public final class Subscription implements AutoCloseable {
        private final LogSelector logs;
        private final Tenant tenant;
        private final Runnable wake;
        private boolean changed = true;

        /** The last sequence number before the first change. Valid only while {@code changed} is true. */
        private long quietThrough;

        private Subscription(LogSelector logs, Tenant tenant, Runnable wake) {
            this.tenant = tenant;
            this.logs = logs;
            this.wake = wake;
        }

        /**
         * Requests a wake-up at the next change. Call this method before opening the view to read from.
         *
         * @return a sequence number up to which the logs have not changed since the last call
         */
        long rearm() {
            synchronized (Subscriptions.this) {
                long quiet = changed ? quietThrough : sequence;
                changed = false;
                return quiet;
            }
        }

        /** Returns whether the logs have not changed since {@link #rearm}. */
        boolean isQuiet() {
            synchronized (Subscriptions.this) {
                return !changed;
            }
        }

        private void change() {
            if (!changed) {
                changed = true;
                quietThrough = sequence;
                wake.run();
            }
        }

        @Override
        public void close() {
            remove(this);
        }
    }

    /**
     * Adds a subscription. Returns null if this peer has reached its limit of subscribers, or the tenant has used its
     * share of that limit.
     *
     * @param wake runs on the apply thread, and must not block
     */
    public synchronized @Nullable Subscription add(LogSelector logs, Tenant tenant, Runnable wake) {
        if (!shares.tryAcquire(tenant, 1)) {
            return null;
        }
        Subscription subscription = new Subscription(logs, tenant, wake);
        subscribed
                .computeIfAbsent(logs.with(Shard.ALL), absent -> new HashSet<>())
                .add(subscription);
        count(logs, 1);
        return subscription;
    }

    private synchronized void remove(Subscription subscription) {
        Set<Subscription> same = subscribed.get(subscription.logs.with(Shard.ALL));
        if (same != null && same.remove(subscription)) {
            subscribed.remove(subscription.logs.with(Shard.ALL), Set.of());
            count(subscription.logs, -1);
            shares.release(subscription.tenant, 1);
        }
    }

    /** Takes the room of one subscriber for a watch on a cursor. Returns false in the same cases as {@link #add}. */
    synchronized boolean tryReserve(Tenant tenant) {
        return shares.tryAcquire(tenant, 1);
    }

    synchronized void release(Tenant tenant) {
        shares.release(tenant, 1);
    }

    private void count(LogSelector logs, int more) {
        count += more;
        if (logs.isPrefix()) {
            prefixLengths.merge(logs.text().length(), more, (old, added) -> old + added == 0 ? null : old + added);
        }
    }

    /** Returns at least one prefix. The name of each log that has a subscriber begins with one of them. */
    synchronized List<String> prefixes() {
        return subscribed.isEmpty() || subscribed.size() > PREFIXES_MAX
                ? List.of("")
                : subscribed.keySet().stream().map(LogSelector::text).toList();
    }

    /** Returns the number of subscribers. */
    public synchronized long count() {
        return count;
    }

    /**
     * Returns the sequence number up to which changes have been announced. A subscription that is quiet after this call
     * has had no change up to that number.
     */
    synchronized long sequence() {
        return sequence;
    }

    @Override
    public synchronized void changed(Set<String> logs, long lastSequence) {
        if (count > 0) {
            logs.forEach(this::changed);
        }
        sequence = lastSequence;
    }

    private void changed(String log) {
        changed(LogSelector.log(log), log);
        for (int length : prefixLengths.headMap(log.length(), true).keySet()) {
            String prefix = log.substring(0, length);
            if (LogSelector.isValid(prefix, true)) {
                changed(LogSelector.prefix(prefix), log);
            }
        }
    }

    private void changed(LogSelector logs, String log) {
        for (Subscription subscription : subscribed.getOrDefault(logs, Set.of())) {
            if (subscription.logs.shard().contains(log)) {
                subscription.change();
            }
        }
    }

    @Override
    public synchronized void changedAll() {
        subscribed.values().forEach(same -> same.forEach(Subscription::change));
    }
}
