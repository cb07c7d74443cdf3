package io.cairn.statemachine;

import io.cairn.common.Bytes;
import io.cairn.common.Preview;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Read access to keys and their values. An instance is valid only during the call that received it, and only on that
 * call's thread.
 */
public interface Keys {
    /** Returns the key's value, or null if the key does not exist. */
    @Nullable
    Bytes get(Bytes key);

    /**
     * Visits keys and values in ascending order until the visitor returns false. The visitor may modify keys, but the
     * scan still returns them as they were when the scan began.
     */
    void scan(KeyRange range, BiPredicate<Bytes, Bytes> visitor);

    /**
     * Like {@link #scan}, in descending order. For {@link Transaction#shared} keys, it reads the whole range first, all
     * of which counts against the limit on reads.
     */
    @Preview
    default void scanBackward(KeyRange range, BiPredicate<Bytes, Bytes> visitor) {
        Deque<Map.Entry<Bytes, Bytes>> entries = new ArrayDeque<>();
        scan(range, (key, value) -> entries.offerFirst(Map.entry(key, value)));
        for (Map.Entry<Bytes, Bytes> entry : entries) {
            if (!visitor.test(entry.getKey(), entry.getValue())) {
                return;
            }
        }
    }

    /**
     * Returns the name of the authenticated user who sent the command or query. It is empty while authentication is off,
     * in timers, and in calls of the embedding application.
     */
    @Preview
    default String user() {
        return "";
    }

    /**
     * Returns whether the {@link #user} has a role, as of the state that the call reads. A command therefore gets the same
     * answer on every peer and in every replay. The role root implies no other role, and an empty user has none.
     */
    @Preview
    default boolean hasRole(String role) {
        return false;
    }
}
