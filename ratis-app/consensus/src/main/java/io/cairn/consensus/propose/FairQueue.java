package io.cairn.consensus.propose;

import io.cairn.consensus.ClientId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A queue that serves clients round-robin, weighted by cost, so that a client with a long backlog does not delay the
 * others. Each client's items stay in order. As in weighted fair queueing, an item is due at the virtual time at which
 * it would finish if all clients were served at the same rate.
 *
 * <p>The owner must bound the queue, with {@link #pollLongest}. Not thread-safe. Adding and polling take logarithmic
 * time in the number of clients that wait.
 */
public final class FairQueue<T> {
    private record Entry<T>(T item, long cost, long finish, long arrival) {}

    private static final class Backlog<T> {
        final ClientId client;
        final ArrayDeque<Entry<T>> entries = new ArrayDeque<>(2);
        long cost;

        Backlog(ClientId client) {
            this.client = client;
        }

        Entry<T> first() {
            return entries.getFirst();
        }
    }

    private final Map<ClientId, Backlog<T>> backlogs = new HashMap<>();

    /**
     * The backlogs, ordered by their first entries. A backlog must be removed from this set before its first entry
     * changes.
     */
    private final TreeSet<Backlog<T>> turns =
            new TreeSet<>(Comparator.<Backlog<T>>comparingLong(b -> b.first().finish())
                    .thenComparingLong(b -> b.first().arrival()));

    private long virtualTime;
    private long arrivals;
    private int size;
    private long cost;

    /** @param cost the item's cost, above 0, in any unit that is the same for all items */
    public void add(ClientId client, T item, long cost) {
        Backlog<T> backlog = backlogs.computeIfAbsent(client, Backlog::new);
        Entry<T> last = backlog.entries.peekLast();
        long start = last == null ? virtualTime : last.finish();
        backlog.entries.add(new Entry<>(item, cost, start + cost, arrivals++));
        count(backlog, 1, cost);
        if (last == null) {
            turns.add(backlog);
        }
    }

    /** Returns the item that {@link #poll} would remove, or null if the queue is empty. */
    public @Nullable T peek() {
        return turns.isEmpty() ? null : turns.first().first().item();
    }

    /** Removes and returns the next item, or returns null if the queue is empty. */
    public @Nullable T poll() {
        Backlog<T> backlog = turns.pollFirst();
        if (backlog == null) {
            return null;
        }
        Entry<T> entry = backlog.entries.removeFirst();
        advance(entry);
        count(backlog, -1, -entry.cost());
        requeue(backlog);
        return entry.item();
    }

    /**
     * Removes and returns the newest item of the client with the most costly backlog, or returns null if the queue is
     * empty. Takes linear time in the number of clients.
     */
    public @Nullable T pollLongest() {
        Backlog<T> longest = null;
        for (Backlog<T> backlog : turns) {
            if (longest == null || backlog.cost >= longest.cost) {
                longest = backlog;
            }
        }
        if (longest == null) {
            return null;
        }
        turns.remove(longest);
        Entry<T> entry = longest.entries.removeLast();
        count(longest, -1, -entry.cost());
        requeue(longest);
        return entry.item();
    }

    /** Removes and returns the items that match, in linear time. */
    public List<T> removeIf(Predicate<T> filter) {
        List<T> removed = new ArrayList<>();
        List<Backlog<T>> all = List.copyOf(turns);
        turns.clear();
        for (Backlog<T> backlog : all) {
            backlog.entries.removeIf(entry -> {
                if (!filter.test(entry.item())) {
                    return false;
                }
                removed.add(entry.item());
                count(backlog, -1, -entry.cost());
                return true;
            });
            requeue(backlog);
        }
        return removed;
    }

    /**
     * Returns whether the client has at least an equal share of the given number of items. One share is reserved for a
     * client that is not waiting yet. For example, with 100 items and three waiting clients, a share is 25 items.
     */
    public boolean hasShareOf(ClientId client, int items) {
        Backlog<T> backlog = backlogs.get(client);
        return backlog != null && backlog.entries.size() >= items / (backlogs.size() + 1);
    }

    /** Returns whether the client has an item in the queue. */
    public boolean has(ClientId client) {
        return backlogs.containsKey(client);
    }

    public int size() {
        return size;
    }

    public boolean isEmpty() {
        return size == 0;
    }

    /** Returns the sum of the costs of all items. */
    public long cost() {
        return cost;
    }

    /**
     * Advances the virtual time by the served item's cost, divided among all backlogs. If the virtual time jumped to
     * the item's finish time, a new cheap item would have to wait for one costly item of every other client.
     */
    private void advance(Entry<T> served) {
        long shared = virtualTime + 1 + (served.cost() - 1) / backlogs.size();
        long start = served.finish() - served.cost();
        virtualTime = Math.max(virtualTime, Math.min(Math.max(shared, start), served.finish()));
    }

    private void count(Backlog<T> backlog, int items, long itemCost) {
        size += items;
        cost += itemCost;
        backlog.cost += itemCost;
    }

    private void requeue(Backlog<T> backlog) {
        if (backlog.entries.isEmpty()) {
            backlogs.remove(backlog.client);
        } else {
            turns.add(backlog);
        }
    }
}
