package io.cairn.store.users;

import io.cairn.statemachine.KeyRange;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.command.Rights;
import io.cairn.store.leases.Leases;
import io.cairn.store.model.Outcome.Reason;
import io.cairn.store.model.Principal;
import io.cairn.store.model.Tenant;
import io.cairn.store.model.TokenKey;
import io.cairn.store.model.Versions;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.RowTables;
import java.util.HashSet;
import java.util.Set;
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
    private final ConcurrentMap<String, Boolean> existingRoles = new ConcurrentHashMap<>();

    private Access(@Nullable TokenKey tokenKey, Versions versions) {
        this.versions = versions;
        this.tokenKey = tokenKey;
    }

    public static Access of(RowTable state, Versions versions) {
        return new Access(new AuthTable(state).tokenKey(), versions);
    }

    /** Returns an instance that allows everything, as while authentication is off. */
    public Access unrestricted() {
        return new Access(null, versions);
    }

    /** Returns the key that signs tokens, or null if authentication is off. */
    public @Nullable TokenKey tokenKey() {
        return tokenKey;
    }

    /** Returns whether these versions interpret permissions as this instance does. */
    boolean isFor(Versions other) {
        return other.cluster() == versions.cluster();
    }

    /**
     * Returns why access is denied, or null if it is allowed.
     *
     * @param state a state with the users and roles that this instance was created for
     * @param principal null if unauthenticated
     */
    public @Nullable Reason denial(RowTables state, @Nullable Principal principal, RequiredPermission permission) {
        if (tokenKey == null) {
            return null;
        }
        UserRights rights = principal == null ? UserRights.NONE : rights(state, principal.user());
        if (principal != null
                && principal.password() != 0
                && (rights == null || rights.password() != principal.password())) {
            return Reason.LOGGED_OUT;
        }
        if (rights != null
                && permission.isGrantedBy(new Request(
                        rights, principal != null, new Leases(state.leases()), new HashSet<>(), versions.hasV21()))) {
            return null;
        }
        return principal == null ? Reason.NO_USER : Reason.PERMISSION_DENIED;
    }

    /** Returns the tenant of a caller. The principal is null if the caller is not authenticated. */
    public Tenant tenant(RowTables state, @Nullable Principal principal) {
        if (denial(state, principal, RequiredPermission.ADMIN) == null) {
            return Tenant.ADMIN;
        }
        return principal != null && denial(state, principal, RequiredPermission.USER) == null
                ? Tenant.user(principal.user())
                : Tenant.ANONYMOUS;
    }

    /** Returns whether the tenant may write every key, or append to every log, in the range. */
    public boolean mayWrite(RowTables state, Tenant tenant, KeyRange range) {
        UserRights rights = tenant.kind() == Tenant.Kind.USER ? rights(state, tenant.user()) : null;
        return tenant.equals(Tenant.ADMIN) || rights != null && rights.mayWrite(range);
    }

    /** @param role one of a few fixed names, because the result is cached */
    public boolean roleExists(RowTables state, String role) {
        return existingRoles.computeIfAbsent(role, _ -> new AuthTable(state.meta()).permissionsOf(role) != null);
    }

    private @Nullable UserRights rights(RowTables state, String user) {
        UserRights rights = rightsByUser.get(user);
        if (rights == null) {
            rights = UserRights.of(new AuthTable(state.meta()), user, versions);
            if (rights != null) {
                rightsByUser.put(user, rights);
            }
        }
        return rights;
    }

    /**
     * A user's rights during one check.
     *
     * @param writableLeases a cache of the leases whose keys are all writable, since that check is linear in the number of keys
     */
    private record Request(
            UserRights user, boolean isAuthenticated, Leases leases, Set<Long> writableLeases, boolean allowsParts)
            implements Rights {
        @Override
        public boolean isAdmin() {
            return user.admin();
        }

        @Override
        public boolean mayRead(KeyRange range) {
            return user.mayRead(range);
        }

        @Override
        public boolean mayWrite(KeyRange range) {
            return user.mayWrite(range);
        }

        @Override
        public boolean mayReadPartOf(KeyRange range) {
            return allowsParts && user.readable().overlaps(range);
        }

        @Override
        public boolean mayWritePartOf(KeyRange range) {
            return allowsParts && user.writable().overlaps(range);
        }

        @Override
        public boolean mayReadLease(long id) {
            return isAdmin() || leases.keys(id, key -> mayRead(KeyRange.single(key)));
        }

        @Override
        public boolean mayWriteLease(long id) {
            return isAdmin()
                    || writableLeases.contains(id)
                    || (leases.keys(id, key -> mayWrite(KeyRange.single(key))) && writableLeases.add(id));
        }
    }
}
