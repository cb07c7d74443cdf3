package io.cairn.store.command;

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
import io.cairn.store.command.BatchCodec.UnknownCommandException;
import io.cairn.store.model.ByteReader;
import io.cairn.store.model.ByteWriter;
import io.cairn.store.model.PasswordHash;
import io.cairn.store.model.Permission;
import io.cairn.store.model.TokenKey;
import org.jspecify.annotations.Nullable;

/**
 * The encoding of user and role commands within a batch.
 *
 * <pre>
 * addUser          = 20 name flags:byte hash              flags: 1 no password
 * deleteUser       = 21 name
 * changePassword   = 22 user hash
 * grantRole        = 23 user role
 * revokeRole       = 24 user role
 * addRole          = 25 name
 * deleteRole       = 26 name
 * grantPermission  = 27 role type:byte key end
 * revokePermission = 28 role key end
 * enableAuth       = 40 key
 * disableAuth      = 41
 * </pre>
 */
final class AuthCodec {
    private static final Permission.Type[] TYPES = Permission.Type.values();

    private AuthCodec() {}

    static void write(ByteWriter out, AuthCommand command) {
        if (command instanceof AddUser add) {
            out.writeByte(Tag.ADD_USER).writeText(add.name());
            out.writeByte(add.noPassword() ? Tag.NO_PASSWORD : 0);
            out.writeBytes(add.password().bytes());
        } else if (command instanceof DeleteUser delete) {
            out.writeByte(Tag.DELETE_USER).writeText(delete.name());
        } else if (command instanceof ChangePassword change) {
            out.writeByte(Tag.CHANGE_PASSWORD).writeText(change.user());
            out.writeBytes(change.password().bytes());
        } else if (command instanceof GrantRole grant) {
            out.writeByte(Tag.GRANT_ROLE).writeText(grant.user()).writeText(grant.role());
        } else if (command instanceof RevokeRole revoke) {
            out.writeByte(Tag.REVOKE_ROLE).writeText(revoke.user()).writeText(revoke.role());
        } else if (command instanceof AddRole add) {
            out.writeByte(Tag.ADD_ROLE).writeText(add.name());
        } else if (command instanceof DeleteRole delete) {
            out.writeByte(Tag.DELETE_ROLE).writeText(delete.name());
        } else if (command instanceof GrantPermission grant) {
            Permission permission = grant.permission();
            out.writeByte(Tag.GRANT_PERMISSION).writeText(grant.role());
            out.writeByte(permission.type().ordinal()).writeBytes(permission.key());
            out.writeBytes(permission.end());
        } else if (command instanceof RevokePermission revoke) {
            out.writeByte(Tag.REVOKE_PERMISSION).writeText(revoke.role());
            out.writeBytes(revoke.key()).writeBytes(revoke.end());
        } else if (command instanceof EnableAuth enable) {
            out.writeByte(Tag.ENABLE_AUTH).writeBytes(enable.key().bytes());
        } else if (command instanceof DisableAuth) {
            out.writeByte(Tag.DISABLE_AUTH);
        }
    }

    /** Reads the command with this tag, or returns null if the tag is not that of an auth command. */
    static @Nullable AuthCommand read(int tag, ByteReader in) throws UnknownCommandException {
        return switch (tag) {
            case Tag.ADD_USER ->
                new AddUser(in.readText(), Tag.readFlags(in, Tag.NO_PASSWORD) != 0, new PasswordHash(in.readBytes()));
            case Tag.DELETE_USER -> new DeleteUser(in.readText());
            case Tag.CHANGE_PASSWORD -> new ChangePassword(in.readText(), new PasswordHash(in.readBytes()));
            case Tag.GRANT_ROLE -> new GrantRole(in.readText(), in.readText());
            case Tag.REVOKE_ROLE -> new RevokeRole(in.readText(), in.readText());
            case Tag.ADD_ROLE -> new AddRole(in.readText());
            case Tag.DELETE_ROLE -> new DeleteRole(in.readText());
            case Tag.GRANT_PERMISSION ->
                new GrantPermission(
                        in.readText(),
                        new Permission(Tag.readConstant(in, TYPES, "permission type"), in.readBytes(), in.readBytes()));
            case Tag.REVOKE_PERMISSION -> new RevokePermission(in.readText(), in.readBytes(), in.readBytes());
            case Tag.ENABLE_AUTH -> new EnableAuth(new TokenKey(in.readBytes()));
            case Tag.DISABLE_AUTH -> new DisableAuth();
            default -> null;
        };
    }

    /** Returns the exact encoded size. These commands are rare and short, so they are measured by encoding them. */
    static long size(AuthCommand command) {
        ByteWriter out = new ByteWriter();
        write(out, command);
        return out.toArray().length;
    }
}
