package io.cairn.store.users;

import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.PasswordHash;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * A stored user, without its name: {@code flags:byte hash count role*}. The flags are 1 if the user has no password,
 * and 0 otherwise.
 *
 * @param roles the names of the user's roles, in ascending order
 */
public record UserRow(boolean noPassword, PasswordHash password, List<String> roles) {
    private static final int NO_PASSWORD = 1;

    public UserRow {
        roles = List.copyOf(roles);
    }

    UserRow with(PasswordHash changed) {
        return new UserRow(noPassword, noPassword ? password : changed, roles);
    }

    UserRow with(String role) {
        TreeSet<String> more = new TreeSet<>(roles);
        more.add(role);
        return new UserRow(noPassword, password, new ArrayList<>(more));
    }

    UserRow without(String role) {
        return new UserRow(
                noPassword,
                password,
                roles.stream().filter(r -> !r.equals(role)).toList());
    }

    public byte[] encode() {
        ByteWriter out = new ByteWriter().writeByte(noPassword ? NO_PASSWORD : 0);
        out.writeBytes(password.bytes()).writeTexts(roles);
        return out.toArray();
    }

    static UserRow decode(ByteReader in) {
        boolean noPassword = in.readByte() == NO_PASSWORD;
        PasswordHash password = new PasswordHash(in.readBytes());
        return new UserRow(noPassword, password, in.readTexts());
    }
}
