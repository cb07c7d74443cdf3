package io.cairn.store.users;

import io.cairn.common.Bytes;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.PasswordHash;
import io.cairn.store.model.Permission;
import io.cairn.store.model.TokenKey;
import io.cairn.store.row.RowTable;
import io.cairn.store.row.TableOverlay;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Users and roles, stored as rows of the meta family.
 *
 * <pre>
 * auth.revision      varint; no row: 1
 * auth.tokens        the key that tokens are signed with; no row: authentication is off
 * auth.role. + name  see {@link RoleRow}
 * auth.user. + name  see {@link UserRow}
 * </pre>
 */
public record AuthTable(RowTable state) implements AuthView {
    private static final Bytes REVISION = Bytes.utf8("auth.revision");
    private static final Bytes TOKEN_KEY = Bytes.utf8("auth.tokens");
    private static final String ROLE = "auth.role.";
    private static final String USER = "auth.user.";

    /** The initial auth revision, as in etcd. */
    private static final long FIRST_REVISION = 1;

    @Override
    public long revision() {
        byte[] row = state.row(REVISION);
        return row == null ? FIRST_REVISION : ByteReader.parseRow(row, ByteReader::readVarint);
    }

    @Override
    public @Nullable TokenKey tokenKey() {
        byte[] row = state.row(TOKEN_KEY);
        return row == null ? null : new TokenKey(Bytes.unsafeWrap(row));
    }

    @Override
    public @Nullable PasswordHash passwordOf(String user) {
        UserRow row = user(user);
        return row == null ? null : row.password();
    }

    @Override
    public boolean isWithoutPassword(String user) {
        UserRow row = user(user);
        return row != null && row.noPassword();
    }

    @Override
    public List<String> users() {
        return names(USER);
    }

    @Override
    public List<String> roles() {
        return names(ROLE);
    }

    @Override
    public @Nullable List<String> rolesOf(String user) {
        UserRow row = user(user);
        return row == null ? null : row.roles();
    }

    @Override
    public @Nullable List<Permission> permissionsOf(String role) {
        RoleRow row = role(role);
        return row == null ? null : row.permissions();
    }

    @Nullable
    UserRow user(String name) {
        byte[] row = state.row(userKey(name));
        return row == null ? null : ByteReader.parseRow(row, UserRow::decode);
    }

    @Nullable
    RoleRow role(String name) {
        byte[] row = state.row(roleKey(name));
        return row == null ? null : ByteReader.parseRow(row, RoleRow::decode);
    }

    /** Visits the users that have a role. */
    void holders(String role, BiConsumer<Bytes, UserRow> visitor) {
        state.rows(Bytes.utf8(USER), (key, row) -> {
            UserRow user = ByteReader.parseRow(row, UserRow::decode);
            if (user.roles().contains(role)) {
                visitor.accept(key, user);
            }
        });
    }

    public static Bytes userKey(String name) {
        return Bytes.utf8(USER + name);
    }

    public static Bytes roleKey(String name) {
        return Bytes.utf8(ROLE + name);
    }

    /** Stores the key that signs tokens. A null key turns authentication off. */
    public static void writeTokenKey(TableOverlay to, @Nullable TokenKey key) {
        if (key == null) {
            to.delete(TOKEN_KEY);
        } else {
            to.put(TOKEN_KEY, key.bytes().unsafeArray());
        }
    }

    public static void writeRevision(TableOverlay to, long revision) {
        to.put(REVISION, new ByteWriter().writeVarint(revision).toArray());
    }

    private List<String> names(String prefix) {
        List<String> names = new ArrayList<>();
        state.rows(Bytes.utf8(prefix), (key, row) -> names.add(key.text().substring(prefix.length())));
        return names;
    }
}
