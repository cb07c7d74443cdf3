package io.cairn.store.users;

import static io.cairn.store.command.CommandText.shown;
import static io.cairn.store.command.OnCorruption.RUNS;
import static io.cairn.store.command.RequiredPermission.ADMIN;
import static io.cairn.store.model.ClusterVersion.OLDEST;

import io.cairn.store.command.Command;
import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.command.Trait;
import io.cairn.store.command.UnknownCommandException;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Permission;

/**
 * Grants a permission to a role. As in etcd, it replaces the first permission with the same start key if the range
 * end also matches.
 */
public record GrantPermission(String role, Permission permission) implements Command {
    static GrantPermission read(CommandReader in) throws UnknownCommandException {
        return new GrantPermission(
                in.readText(),
                new Permission(in.readConstant(Permission.Type.values()), in.readBytes(), in.readBytes()));
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(UserTags.GRANT_PERMISSION)
                .writeText(role)
                .writeByte(permission.type().ordinal());
        out.writeBytes(permission.key()).writeBytes(permission.end());
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, ADMIN, 0, RUNS, Trait.CHANGES_ACCESS);
    }

    @Override
    public String describe() {
        return "grant-permission " + shown(role);
    }

    @Override
    public Outcome apply(Scope scope) {
        UserRules users = scope.get(UserRules.class);
        users.put(role, users.role(role).with(permission));
        return new Outcome.AuthChanged(scope.revision());
    }
}
