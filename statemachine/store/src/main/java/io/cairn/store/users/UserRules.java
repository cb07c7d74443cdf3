package io.cairn.store.users;

import io.cairn.common.Bytes;
import io.cairn.store.entry.CommandRejectedException;
import io.cairn.store.model.Outcome.Reason;
import io.cairn.store.model.TokenKey;
import io.cairn.store.model.Versions;
import io.cairn.store.row.TableOverlay;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The users and roles while one entry is applied. As in etcd, each change increments the auth revision, except enabling authentication. */
public final class UserRules {
    /**
     * The name of the role that may do everything, and of the user who must have that role. The role can be granted
     * even if it does not exist.
     */
    static final String ROOT = "root";

    /** The number of heap copies of a changed row: the row as read, decoded, being encoded, and retained. */
    private static final long ROW_COPIES = 4;

    private final TableOverlay meta;
    private final AuthTable table;
    private final Supplier<Versions> versions;
    private final LongConsumer budget;

    /** The authorizer, or null if the users or roles have changed since it was created. */
    private @Nullable Access access;

    /**
     * Creates the rules for one entry.
     *
     * @param access the authorizer for the users and roles before the entry
     * @param budget a callback that is charged with the heap bytes that a row is about to use. It may throw to abort.
     */
    public UserRules(TableOverlay meta, Access access, Supplier<Versions> versions, LongConsumer budget) {
        this.meta = meta;
        this.table = new AuthTable(meta);
        this.access = access;
        this.versions = versions;
        this.budget = budget;
    }

    /** Returns an authorizer that reflects the entry's changes so far. It is the same object while nothing changes. */
    public Access access() {
        if (access == null || !access.isFor(versions())) {
            access = Access.of(meta, versions());
        }
        return access;
    }

    Versions versions() {
        return versions.get();
    }

    AuthTable table() {
        return table;
    }

    /** Returns whether users could no longer be managed without the user or the role with this name. */
    boolean needs(String name) {
        return name.equals(ROOT) && table.tokenKey() != null;
    }

    UserRow user(String name) {
        return found(table.user(name), Reason.USER_NOT_FOUND);
    }

    RoleRow role(String name) {
        return found(table.role(name), Reason.ROLE_NOT_FOUND);
    }

    private static <T> T found(@Nullable T row, Reason otherwise) {
        if (row == null) {
            throw new CommandRejectedException(otherwise);
        }
        return row;
    }

    void put(String name, UserRow user) {
        putCharged(AuthTable.userKey(name), user.encode());
        changed();
    }

    void put(String name, RoleRow role) {
        putCharged(AuthTable.roleKey(name), role.encode());
        changed();
    }

    /**
     * Writes a row and charges it to the entry's memory budget, because rows grow with every grant and nothing else
     * bounds their size.
     */
    void putCharged(Bytes key, byte[] row) {
        budget.accept(ROW_COPIES * (key.length() + row.length));
        meta.put(key, row);
    }

    void delete(Bytes key) {
        meta.delete(key);
        changed();
    }

    void enable(TokenKey key) {
        AuthTable.writeTokenKey(meta, key);
        access = null;
    }

    void disable() {
        AuthTable.writeTokenKey(meta, null);
        changed();
    }

    private void changed() {
        AuthTable.writeRevision(meta, table.revision() + 1);
        access = null;
    }
}
