package io.cairn.store.command;

import io.cairn.common.Bytes;
import io.cairn.store.model.PasswordHash;
import io.cairn.store.model.Permission;
import io.cairn.store.model.TokenKey;

/** A change to users or roles. Each effective change increments the auth revision, except {@link EnableAuth}. */
public sealed interface AuthCommand extends Command {
    /**
     * Enables authentication, after which every client command needs an authorized user. The user root must exist and
     * have the role root, so that users can still be managed. If authentication is already enabled, nothing changes and
     * issued tokens stay valid.
     */
    record EnableAuth(TokenKey key) implements AuthCommand {}

    /** Disables authentication and discards the signing key, which invalidates all tokens. */
    record DisableAuth() implements AuthCommand {}

    /** Creates a user without roles. A user without a password can authenticate only by certificate. */
    record AddUser(String name, boolean noPassword, PasswordHash password) implements AuthCommand {}

    /** Removes a user. */
    record DeleteUser(String name) implements AuthCommand {}

    /** Replaces a user's password; a passwordless user stays passwordless. */
    record ChangePassword(String user, PasswordHash password) implements AuthCommand {}

    /** Grants a role to a user; a no-op if already granted. The role "root" need not exist. */
    record GrantRole(String user, String role) implements AuthCommand {}

    /** Revokes a role from a user. */
    record RevokeRole(String user, String role) implements AuthCommand {}

    /** Creates a role without permissions. */
    record AddRole(String name) implements AuthCommand {}

    /** Removes a role, also from all users that have it. */
    record DeleteRole(String name) implements AuthCommand {}

    /**
     * Grants a permission to a role. As in etcd, it replaces the first permission with the same start key if the range
     * end also matches.
     */
    record GrantPermission(String role, Permission permission) implements AuthCommand {}

    /** Revokes a role's permission for exactly this range. */
    record RevokePermission(String role, Bytes key, Bytes end) implements AuthCommand {}
}
