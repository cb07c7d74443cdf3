package io.cairn.server.rpc;

import io.cairn.store.model.PasswordHash;
import io.cairn.store.model.Permission;
import io.cairn.store.model.TokenKey;
import io.cairn.store.users.AuthView;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Implements only what tokens need. */
public record FakeUsers(Map<String, PasswordHash> passwords, long revision) implements AuthView {
    @Override
    public @Nullable PasswordHash passwordOf(String user) {
        return passwords.get(user);
    }

    @Override
    public @Nullable TokenKey tokenKey() {
        throw new AssertionError();
    }

    @Override
    public boolean isWithoutPassword(String user) {
        throw new AssertionError();
    }

    @Override
    public List<String> users() {
        throw new AssertionError();
    }

    @Override
    public List<String> roles() {
        throw new AssertionError();
    }

    @Override
    public @Nullable List<String> rolesOf(String user) {
        throw new AssertionError();
    }

    @Override
    public @Nullable List<Permission> permissionsOf(String role) {
        throw new AssertionError();
    }
}
