package io.cairn.store.auth;

import io.cairn.statemachine.KeyRange;
import io.cairn.store.command.ClusterCommand;
import io.cairn.store.command.ClusterCommand.SetAlarm;
import io.cairn.store.command.Command;
import io.cairn.store.command.Command.Compact;
import io.cairn.store.command.Command.LeaseExpire;
import io.cairn.store.command.Command.MachineCommand;
import io.cairn.store.command.Command.PublishEntryLimit;
import io.cairn.store.command.Command.PublishMember;
import io.cairn.store.command.Command.UserCommand;
import io.cairn.store.command.MachineControl;
import io.cairn.store.command.Outcome.Reason;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.command.Versions;
import io.cairn.store.engine.State;
import io.cairn.store.engine.State.LeaseTable;
import io.cairn.store.model.Principal;
import io.cairn.store.model.TokenKey;
import io.cairn.store.row.RowTable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.jspecify.annotations.Nullable;

/**
 * Authorizes requests against one version of the users and roles, and caches each user's rights. The store replaces the
 * instance when the users, the roles or the cluster version change. Thread-safe.
 */
public final class Access {
    /** The key that signs tokens, or null if authentication is off. */
    private final @Nullable TokenKey tokenKey;

    private final Versions versions;

    private final ConcurrentMap<String, UserRights> rightsByUser = new ConcurrentHashMap<>();

    private Access(@Nullable TokenKey tokenKey, Versions versions) {
        this.versions = versions;
        this.tokenKey = tokenKey;
    }

    public static Access of(RowTable state, Versions versions) {
        return new Access(new AuthTable(state).tokenKey(), versions);
    }

    /** Returns the key that signs tokens, or null if authentication is off. */
    public @Nullable TokenKey tokenKey() {
        return tokenKey;
    }

    /** Returns why a command from the Raft log is denied, or null if it is allowed. */
    public @Nullable Reason denial(State state, Command command) {
        if (tokenKey == null) {
            return null;
        }
        if (command instanceof UserCommand userCommand) {
            return denial(state, userCommand.by(), RequiredPermission.of(userCommand.command()));
        }
        return isInternal(command) ? null : denial(state, null, RequiredPermission.of(command));
    }

    /**
     * Returns whether the command comes from a peer or the embedding application. Membership changes, upgrades and
     * changes of the state machine come from operators, but are authorized before they are proposed.
     */
    private static boolean isInternal(Command command) {
        if (command instanceof SetAlarm set) {
            return set.alarm().automatic();
        }
        return command instanceof LeaseExpire
                || command instanceof MachineCommand
                || command instanceof MachineControl
                || command instanceof Command.Tick
                || command instanceof Command.Upgrade
                || command instanceof PublishMember
                || command instanceof PublishEntryLimit
                || command instanceof ClusterCommand
                || command instanceof Compact compact && compact.automatic();
    }

    /**
     * Returns why access is denied, or null if it is allowed.
     *
     * @param state a state with the users and roles that this instance was created for
     * @param principal null if unauthenticated
     */
    public @Nullable Reason denial(State state, @Nullable Principal principal, RequiredPermission permission) {
        if (tokenKey == null) {
            return null;
        }
        UserRights rights = principal == null ? UserRights.NONE : rights(state, principal.user());
        if (principal != null
                && principal.password() != 0
                && (rights == null || rights.password() != principal.password())) {
            return Reason.LOGGED_OUT;
        }
        if (rights != null && allows(rights, principal, permission, state.leases())) {
            return null;
        }
        return principal == null ? Reason.NO_USER : Reason.PERMISSION_DENIED;
    }

    /** See {@link Tenant#of}. */
    public Tenant tenant(State state, @Nullable Principal principal) {
        return Tenant.of(principal, permission -> denial(state, principal, permission) == null);
    }

    /** Returns whether the tenant may write every key, or append to every log, in the range. */
    public boolean mayWrite(State state, Tenant tenant, KeyRange range) {
        UserRights rights = tenant.kind() == Tenant.Kind.USER ? rights(state, tenant.user()) : null;
        return tenant.equals(Tenant.ADMIN) || rights != null && rights.mayWrite(range);
    }

    private static boolean allows(
            UserRights rights, @Nullable Principal principal, RequiredPermission permission, LeaseTable leases) {
        if (permission instanceof RequiredPermission.Execute execute) {
            return rights.allow(execute.operation(), leases);
        }
        if (principal == null || permission instanceof RequiredPermission.Admin) {
            return rights.admin();
        }
        if (permission instanceof RequiredPermission.WriteLease lease) {
            return rights.mayWriteAll(lease.id(), leases);
        }
        return !(permission instanceof RequiredPermission.ReadLease lease) || rights.mayReadAll(lease.id(), leases);
    }

    private @Nullable UserRights rights(State state, String user) {
        UserRights rights = rightsByUser.get(user);
        if (rights == null) {
            rights = UserRights.of(new AuthTable(state.meta()), user, versions);
            if (rights != null) {
                rightsByUser.put(user, rights);
            }
        }
        return rights;
    }
}
