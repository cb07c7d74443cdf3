package io.cairn.store.auth;

import io.cairn.common.Bytes;
import io.cairn.store.command.AuthCommand;
import io.cairn.store.command.AuthCommand.AddRole;
import io.cairn.store.command.AuthCommand.AddUser;
import io.cairn.store.command.AuthCommand.ChangePassword;
import io.cairn.store.command.AuthCommand.DeleteRole;
import io.cairn.store.command.AuthCommand.DeleteUser;
import io.cairn.store.command.AuthCommand.DisableAuth;
import io.cairn.store.command.AuthCommand.EnableAuth;
import io.cairn.store.command.AuthCommand.GrantPermission;
import io.cairn.store.command.AuthCommand.GrantRole;
import io.cairn.store.command.AuthCommand.RevokePermission;
import io.cairn.store.command.AuthCommand.RevokeRole;
import io.cairn.store.command.Outcome;
import io.cairn.store.command.Outcome.Reason;
import io.cairn.store.model.FaultException;
import io.cairn.store.row.TableOverlay;
import java.util.List;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Applies user and role commands with etcd's semantics. {@link Access} authorizes them. */
public final class AuthRules {
    /**
     * The name of the role that may do everything, and of the user who must have that role. The role can be granted
     * even if it does not exist.
     */
    static final String ROOT = "root";

    /** The number of heap copies of a changed row: the row as read, decoded, being encoded, and retained. */
    private static final long ROW_COPIES = 4;

    private final TableOverlay state;
    private final AuthTable table;
    private final LongConsumer budget;

    private AuthRules(TableOverlay state, LongConsumer budget) {
        this.state = state;
        this.table = new AuthTable(state);
        this.budget = budget;
    }

    /**
     * Applies a command to the users and roles.
     *
     * @param revision the store's revision, which these commands do not change
     * @param budget a callback that is charged with the heap bytes that the command is about to use. It may throw to
     *     abort.
     */
    public static Outcome run(TableOverlay state, AuthCommand command, long revision, LongConsumer budget) {
        Reason rejected = new AuthRules(state, budget).run(command);
        return rejected == null ? new Outcome.AuthChanged(revision) : new Outcome.Rejected(revision, rejected);
    }

    private @Nullable Reason run(AuthCommand command) {
        if (command instanceof AddUser add) {
            return addUser(add);
        }
        if (command instanceof DeleteUser delete) {
            return deleteUser(delete);
        }
        if (command instanceof ChangePassword change) {
            UserRow user = table.user(change.user());
            return user == null ? Reason.USER_NOT_FOUND : put(change.user(), user.with(change.password()));
        }
        if (command instanceof GrantRole grant) {
            return grantRole(grant);
        }
        if (command instanceof RevokeRole revoke) {
            return revokeRole(revoke);
        }
        return runOnRole(command);
    }

    private @Nullable Reason runOnRole(AuthCommand command) {
        if (command instanceof AddRole add) {
            return table.role(add.name()) != null ? Reason.ROLE_EXISTS : put(add.name(), RoleRow.EMPTY);
        }
        if (command instanceof DeleteRole delete) {
            return deleteRole(delete);
        }
        if (command instanceof GrantPermission grant) {
            RoleRow role = table.role(grant.role());
            return role == null ? Reason.ROLE_NOT_FOUND : put(grant.role(), role.with(grant.permission()));
        }
        if (command instanceof RevokePermission revoke) {
            return revokePermission(revoke);
        }
        return runOnAuthentication(command);
    }

    private @Nullable Reason runOnAuthentication(AuthCommand command) {
        if (command instanceof EnableAuth enable) {
            return enable(enable);
        }
        if (command instanceof DisableAuth) {
            return disable();
        }
        throw new FaultException("unsupported command or operation: " + command.getClass());
    }

    /** Enables authentication. As in etcd, disabling increments the auth revision, but enabling does not. */
    private @Nullable Reason enable(EnableAuth enable) {
        if (table.tokenKey() != null) {
            return null;
        }
        UserRow root = table.user(ROOT);
        if (root == null) {
            return Reason.ROOT_NOT_FOUND;
        }
        if (!root.roles().contains(ROOT)) {
            return Reason.ROOT_WITHOUT_ROLE;
        }
        AuthTable.writeTokenKey(state, enable.key());
        return null;
    }

    private @Nullable Reason disable() {
        if (table.tokenKey() == null) {
            return null;
        }
        AuthTable.writeTokenKey(state, null);
        return changed();
    }

    private @Nullable Reason addUser(AddUser add) {
        if (table.user(add.name()) != null) {
            return Reason.USER_EXISTS;
        }
        return put(add.name(), new UserRow(add.noPassword(), add.password(), List.of()));
    }

    private @Nullable Reason deleteUser(DeleteUser delete) {
        if (table.tokenKey() != null && delete.name().equals(ROOT)) {
            return Reason.ROOT_NEEDED;
        }
        if (table.user(delete.name()) == null) {
            return Reason.USER_NOT_FOUND;
        }
        state.delete(AuthTable.userKey(delete.name()));
        return changed();
    }

    private @Nullable Reason grantRole(GrantRole grant) {
        UserRow user = table.user(grant.user());
        if (user == null) {
            return Reason.USER_NOT_FOUND;
        }
        if (!grant.role().equals(ROOT) && table.role(grant.role()) == null) {
            return Reason.ROLE_NOT_FOUND;
        }
        return user.roles().contains(grant.role()) ? null : put(grant.user(), user.with(grant.role()));
    }

    private @Nullable Reason revokeRole(RevokeRole revoke) {
        if (table.tokenKey() != null
                && revoke.user().equals(ROOT)
                && revoke.role().equals(ROOT)) {
            return Reason.ROOT_NEEDED;
        }
        UserRow user = table.user(revoke.user());
        if (user == null) {
            return Reason.USER_NOT_FOUND;
        }
        return user.roles().contains(revoke.role())
                ? put(revoke.user(), user.without(revoke.role()))
                : Reason.ROLE_NOT_GRANTED;
    }

    private @Nullable Reason deleteRole(DeleteRole delete) {
        if (table.tokenKey() != null && delete.name().equals(ROOT)) {
            return Reason.ROOT_NEEDED;
        }
        if (table.role(delete.name()) == null) {
            return Reason.ROLE_NOT_FOUND;
        }
        state.delete(AuthTable.roleKey(delete.name()));
        table.holders(
                delete.name(),
                (key, user) -> putCharged(key, user.without(delete.name()).encode()));
        return changed();
    }

    private @Nullable Reason revokePermission(RevokePermission revoke) {
        RoleRow role = table.role(revoke.role());
        if (role == null) {
            return Reason.ROLE_NOT_FOUND;
        }
        RoleRow next = role.without(revoke.key(), revoke.end());
        return next.equals(role) ? Reason.PERMISSION_NOT_GRANTED : put(revoke.role(), next);
    }

    private @Nullable Reason put(String name, UserRow user) {
        putCharged(AuthTable.userKey(name), user.encode());
        return changed();
    }

    private @Nullable Reason put(String name, RoleRow role) {
        putCharged(AuthTable.roleKey(name), role.encode());
        return changed();
    }

    /**
     * Writes a row and charges it to the entry's memory budget, because rows grow with every grant and nothing else
     * bounds their size.
     */
    private void putCharged(Bytes key, byte[] row) {
        budget.accept(ROW_COPIES * (key.length() + row.length));
        state.put(key, row);
    }

    private @Nullable Reason changed() {
        AuthTable.writeRevision(state, table.revision() + 1);
        return null;
    }
}
