package io.cairn.store.auth;

import io.cairn.common.Bytes;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.command.Operation;
import io.cairn.store.command.Operation.Compare;
import io.cairn.store.command.Operation.DeleteRange;
import io.cairn.store.command.Operation.Put;
import io.cairn.store.command.Operation.Range;
import io.cairn.store.command.Operation.Txn;
import io.cairn.store.command.Versions;
import io.cairn.store.engine.State.LeaseTable;
import io.cairn.store.model.Permission;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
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
        return new UserRights(user.password().id(), user.roles().contains(AuthRules.ROOT), readable, writable);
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

    /**
     * Returns whether the user may run the operation. A transaction needs permission for both branches, because its
     * outcome would otherwise leak information.
     */
    boolean allow(Operation operation, LeaseTable leases) {
        return allow(operation, leases, new HashSet<>());
    }

    /**
     * Returns whether the user may run the operation.
     *
     * @param writable a cache of the leases whose keys are all writable, since that check is linear in the number of
     *     keys
     */
    private boolean allow(Operation operation, LeaseTable leases, Set<Long> writable) {
        if (operation instanceof Range range) {
            return mayRead(range.range());
        }
        if (operation instanceof Put put) {
            return mayWrite(KeyRange.single(put.key()))
                    && (!put.prevKv() || mayRead(KeyRange.single(put.key())))
                    && (put.lease() == 0
                            || writable.contains(put.lease())
                            || mayWriteAll(put.lease(), leases) && writable.add(put.lease()));
        }
        if (operation instanceof DeleteRange delete) {
            return mayWrite(delete.range()) && (!delete.prevKv() || mayRead(delete.range()));
        }
        if (operation instanceof Operation.LogWrite write) {
            KeyRange name = KeyRange.single(Bytes.utf8(write.log()));
            return mayWrite(name) && (write instanceof Operation.Append || mayRead(name));
        }
        if (operation instanceof Operation.CursorWrite write) {
            return mayRead(write.cursor().logs().range())
                    && mayWrite(KeyRange.single(Bytes.utf8(write.cursor().name())));
        }
        if (operation instanceof Operation.Submit || operation instanceof Operation.SubmitAll) {
            return mayWrite(KeyRange.single(Operation.Submit.PERMISSION_KEY));
        }
        Txn txn = (Txn) operation;
        return txn.compares().stream().map(Compare::range).allMatch(this::mayRead)
                && txn.success().stream().allMatch(inner -> allow(inner, leases, writable))
                && txn.failure().stream().allMatch(inner -> allow(inner, leases, writable));
    }

    private boolean mayRead(KeyRange range) {
        return admin || readable.covers(range);
    }

    boolean mayWrite(KeyRange range) {
        return admin || writable.covers(range);
    }

    /**
     * Returns whether the user may write all keys of a lease. This is required to attach a key to the lease or to
     * revoke it, because both give control over when the lease's other keys are deleted.
     */
    boolean mayWriteAll(long lease, LeaseTable leases) {
        return admin || leases.keys(lease, key -> mayWrite(KeyRange.single(key)));
    }

    boolean mayReadAll(long lease, LeaseTable leases) {
        return admin || leases.keys(lease, (Bytes key) -> mayRead(KeyRange.single(key)));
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
