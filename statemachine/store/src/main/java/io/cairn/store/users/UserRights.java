package io.cairn.store.users;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.model.Permission;
import io.cairn.store.model.Versions;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A user's effective permissions: the union over all of the user's roles.
 *
 * @param password the ID of the user's password hash; see {@link io.cairn.store.model.PasswordHash#id}
 * @param admin whether the user has the root role
 */
record UserRights(long password, boolean admin, KeySet readable, KeySet writable) {
    static final UserRights NONE = new UserRights(0, false, new KeySet(), new KeySet());

    /** Returns the rights of a user, or null if there is no such user. */
    static @Nullable UserRights of(AuthTable table, String name, Versions versions) {
        UserRow user = table.user(name);
        if (user == null) {
            return null;
        }
        KeySet readable = new KeySet();
        KeySet writable = new KeySet();
        for (String role : user.roles()) {
            List<Permission> permissions = table.permissionsOf(role);
            for (Permission permission : permissions == null ? List.<Permission>of() : permissions) {
                KeyRange range = range(permission, versions);
                if (permission.type() != Permission.Type.WRITE) {
                    readable.add(range);
                }
                if (permission.type() != Permission.Type.READ) {
                    writable.add(range);
                }
            }
        }
        return new UserRights(user.password().id(), user.roles().contains(UserRules.ROOT), readable, writable);
    }

    /**
     * Returns the range that a permission covers. A permission for all keys begins at the key 0x00, because no key is
     * empty. From cluster version 7 on, the returned range begins at the empty key instead, so that it also covers the
     * empty prefix, which selects all logs.
     */
    private static KeyRange range(Permission permission, Versions versions) {
        KeyRange range = KeyRange.of(permission.key(), permission.end());
        return versions.hasV11() && range.start().equals(Bytes.EMPTY.next())
                ? new KeyRange(Bytes.EMPTY, range.end())
                : range;
    }

    boolean mayRead(KeyRange range) {
        return admin || readable.covers(range);
    }

    boolean mayWrite(KeyRange range) {
        return admin || writable.covers(range);
    }

    /** A union of key ranges. Not modified after publication to other threads. */
    static final class KeySet {
        /** The ranges by start key. No two ranges overlap or touch. */
        private final TreeMap<Bytes, KeyRange> ranges = new TreeMap<>();

        void add(KeyRange added) {
            KeyRange union = added;
            for (Map.Entry<Bytes, KeyRange> last = lastUpTo(union.end());
                    last != null && reaches(last.getValue(), union.start());
                    last = lastUpTo(union.end())) {
                KeyRange near = last.getValue();
                Bytes start = near.start().compareTo(union.start()) < 0 ? near.start() : union.start();
                union = new KeyRange(start, later(near.end(), union.end()));
                ranges.remove(near.start());
            }
            ranges.put(union.start(), union);
        }

        private Map.@Nullable Entry<Bytes, KeyRange> lastUpTo(@Nullable Bytes end) {
            return end == null ? ranges.lastEntry() : ranges.floorEntry(end);
        }

        private static boolean reaches(KeyRange range, Bytes key) {
            return range.end() == null || range.end().compareTo(key) >= 0;
        }

        boolean overlaps(KeyRange range) {
            Map.Entry<Bytes, KeyRange> after = ranges.ceilingEntry(range.start());
            return covers(KeyRange.single(range.start())) || (after != null && range.contains(after.getKey()));
        }

        private static @Nullable Bytes later(@Nullable Bytes a, @Nullable Bytes b) {
            if (a == null || b == null) {
                return null;
            }
            return a.compareTo(b) >= 0 ? a : b;
        }

        /**
         * Returns whether the set contains the whole range, including keys that do not exist yet. For an empty range,
         * checks the start key, as etcd does.
         */
        boolean covers(KeyRange range) {
            Map.Entry<Bytes, KeyRange> before = ranges.floorEntry(range.start());
            if (before == null) {
                return false;
            }
            Bytes end = before.getValue().end();
            if (range.isEmpty()) {
                return before.getValue().contains(range.start());
            }
            return end == null || range.end() != null && range.end().compareTo(end) <= 0;
        }
    }
}
