package io.cairn.store.users;

import io.cairn.store.model.PasswordHash;
import io.cairn.store.model.Permission;
import io.cairn.store.model.TokenKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A read-only view of the users and roles in the store. */
public interface AuthView {
    /** Returns the auth revision, which counts the changes of users and roles and is 1 before the first change. */
    long revision();

    /** Returns the token signing key, or null if authentication is off. */
    @Nullable
    TokenKey tokenKey();

    /**
     * Returns the password hash of a user, {@link PasswordHash#NONE} if the user has no password, or null if there is
     * no such user.
     */
    @Nullable
    PasswordHash passwordOf(String user);

    /** Returns whether the user was created as a passwordless user. */
    boolean isWithoutPassword(String user);

    /** Returns the names of all users, in ascending byte order. */
    List<String> users();

    /** Returns the names of all roles, in ascending byte order. */
    List<String> roles();

    /** Returns the roles of a user in ascending order, or null if there is no such user. */
    @Nullable
    List<String> rolesOf(String user);

    /** Returns the permissions of a role in ascending key order, or null if there is no such role. */
    @Nullable
    List<Permission> permissionsOf(String role);

    /** Returns false if there is no such user. */
    default boolean hasRole(String user, String role) {
        List<String> roles = rolesOf(user);
        return roles != null && roles.contains(role);
    }
}
