package io.cairn.store.users;

import static io.cairn.store.command.CommandText.shown;
import static io.cairn.store.command.OnCorruption.RUNS;
import static io.cairn.store.command.RequiredPermission.ADMIN;
import static io.cairn.store.entry.CommandRejectedException.require;
import static io.cairn.store.model.ClusterVersion.OLDEST;

import io.cairn.common.Bytes;
import io.cairn.store.command.Command;
import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.command.Trait;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Outcome.Reason;

/** Revokes a role's permission for exactly this range. */
public record RevokePermission(String role, Bytes key, Bytes end) implements Command {
    static RevokePermission read(CommandReader in) {
        return new RevokePermission(in.readText(), in.readBytes(), in.readBytes());
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(UserTags.REVOKE_PERMISSION).writeText(role).writeBytes(key).writeBytes(end);
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, ADMIN, 0, RUNS, Trait.CHANGES_ACCESS);
    }

    @Override
    public String describe() {
        return "revoke-permission " + shown(role);
    }

    @Override
    public Outcome apply(Scope scope) {
        UserRules users = scope.get(UserRules.class);
        RoleRow row = users.role(role);
        RoleRow next = row.without(key, end);
        require(!next.equals(row), Reason.PERMISSION_NOT_GRANTED);
        users.put(role, next);
        return new Outcome.AuthChanged(scope.revision());
    }
}
