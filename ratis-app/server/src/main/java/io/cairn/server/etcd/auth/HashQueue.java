package io.cairn.server.etcd.auth;

import io.cairn.consensus.ClientId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A fair queue of the passwords that are waiting to be hashed. A client that logs in is not authenticated yet and can
 * open any number of connections, so fairness between clients is not enough. The queue therefore chooses the next
 * password in three steps, and in each step prefers the group that was served least recently. It first chooses between
 * logins and new passwords, then between client addresses, and then between the connections and user names of the
 * chosen address. For example, if one address has 1,000 waiting logins and another has 10, the queue alternates between
 * the two addresses.
 *
 * <p>The owner bounds the queue with {@link #pollLongest}. Not thread-safe. Polling takes linear time, which is
 * negligible compared with one hash.
 */
final class HashQueue<T> {
    enum Kind {
        LOGIN,
        NEW_PASSWORD
    }

    /** The waiting items that have a kind, an address, a connection or a user name in common. */
    private static final class Group {
        final List<Object> key;
        long lastTurn;
        int size;

        Group(List<Object> key, long lastTurn) {
            this.key = key;
            this.lastTurn = lastTurn;
        }
    }

    private record Entry<T>(T item, long arrival, Group kind, Group address, Group connection, Group user) {
        List<Group> groups() {
            return List.of(kind, address, connection, user);
        }
    }

    /**
     * The order in which items are served. An item is delayed if either its connection or its user name was served
     * recently, because an attacker can vary one of the two.
     */
    private static final Comparator<Entry<?>> BY_TURN = Comparator.<Entry<?>>comparingLong(e -> e.kind().lastTurn)
            .thenComparingLong(e -> e.address().lastTurn)
            .thenComparingLong(e -> Math.max(e.connection().lastTurn, e.user().lastTurn))
            .thenComparingLong(e -> e.connection().lastTurn)
            .thenComparingLong(Entry::arrival);

    private static final Comparator<Entry<?>> BY_BACKLOG = Comparator.<Entry<?>>comparingInt(e -> e.kind().size)
            .thenComparingInt(e -> e.address().size)
            .thenComparingInt(e -> Math.max(e.connection().size, e.user().size))
            .thenComparingInt(e -> e.connection().size)
            .thenComparingLong(Entry::arrival);

    private final List<Entry<T>> entries = new ArrayList<>();
    private final Map<List<Object>, Group> groups = new HashMap<>();
    private long turn;
    private long arrivals;

    /**
     * Adds an item to the queue.
     *
     * @param user the user name that the client sent. Scheduling must not depend on whether that user exists
     */
    void add(Kind kind, ClientId client, String user, T item) {
        Object address = client instanceof ClientId.Connection connection
                ? connection.address().getHostString()
                : client;
        entries.add(new Entry<>(
                item,
                arrivals++,
                join(kind),
                join(kind, address),
                join(kind, address, client),
                // Only the hash code is kept, because a name can be as long as a request.
                join(kind, address, user.hashCode())));
    }

    /** Adds an item to the group with this key. A new group is scheduled just before the group that was served last. */
    private Group join(Object... key) {
        Group group = groups.computeIfAbsent(List.of(key), absent -> new Group(absent, turn - 1));
        group.size++;
        return group;
    }

    /** Removes and returns the next item to serve, or returns null if the queue is empty. */
    @Nullable
    T poll() {
        if (entries.isEmpty()) {
            return null;
        }
        Entry<T> next = Collections.min(entries, BY_TURN);
        turn += 2;
        next.groups().forEach(group -> group.lastTurn = turn);
        return remove(next);
    }

    /** Removes the newest item of the longest backlog. The queue must not be empty. */
    T pollLongest() {
        return remove(Collections.max(entries, BY_BACKLOG));
    }

    /** Removes and returns the items that match. */
    List<T> removeIf(Predicate<T> filter) {
        List<T> removed = new ArrayList<>();
        entries.removeIf(entry -> filter.test(entry.item()) && removed.add(leave(entry)));
        return removed;
    }

    int size() {
        return entries.size();
    }

    private T remove(Entry<T> entry) {
        entries.removeIf(other -> other.arrival() == entry.arrival());
        return leave(entry);
    }

    private T leave(Entry<T> entry) {
        for (Group group : entry.groups()) {
            if (--group.size == 0) {
                groups.remove(group.key);
            }
        }
        return entry.item();
    }
}
