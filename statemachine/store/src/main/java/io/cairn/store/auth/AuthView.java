package io.cairn.store.auth;

import io.cairn.store.model.PasswordHash;
import io.cairn.store.model.Permission;
import io.cairn.store.model.TokenKey;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Users and roles in one state. */
public interface AuthView {
    /** Counts changes of users and roles; 1 before the first. */
    long revision();

    /** The token signing key; null if authentication is off. */
    @Nullable
    TokenKey tokenKey();

    /** {@link PasswordHash#NONE} for a user without a password; null when there is no such user. */
    @Nullable
    PasswordHash passwordOf(String user);

    /** Whether the user was created as a passwordless user. */
    boolean isWithoutPassword(String user);

    /** The names of all users, in ascending byte order. */
    List<String> users();

    /** The names of all roles, in ascending byte order. */
    List<String> roles();

    /** The roles of a user, ascending; null when there is no such user. */
    @Nullable
    List<String> rolesOf(String user);

    /** What a role allows, ascending by key; null when there is no such role. */
    @Nullable
    List<Permission> permissionsOf(String role);
}
