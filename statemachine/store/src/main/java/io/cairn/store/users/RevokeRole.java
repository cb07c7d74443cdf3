package io.cairn.store.users;

import static io.cairn.store.command.CommandText.shown;
import static io.cairn.store.command.OnCorruption.RUNS;
import static io.cairn.store.command.RequiredPermission.ADMIN;
import static io.cairn.store.entry.CommandRejectedException.require;
import static io.cairn.store.model.ClusterVersion.OLDEST;

import io.cairn.store.command.Command;
import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.command.Trait;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Outcome.Reason;

/** Revokes a role from a user. */
public record RevokeRole(String user, String role) implements Command {
    static RevokeRole read(CommandReader in) {
        return new RevokeRole(in.readText(), in.readText());
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(UserTags.REVOKE_ROLE).writeText(user).writeText(role);
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, ADMIN, 0, RUNS, Trait.CHANGES_ACCESS);
    }

    @Override
    public String describe() {
        return "revoke-role " + shown(user) + " " + shown(role);
    }

    @Override
    public Outcome apply(Scope scope) {
        UserRules users = scope.get(UserRules.class);
        require(!(users.needs(user) && users.needs(role)), Reason.ROOT_NEEDED);
        UserRow row = users.user(user);
        require(row.roles().contains(role), Reason.ROLE_NOT_GRANTED);
        users.put(user, row.without(role));
        return new Outcome.AuthChanged(scope.revision());
    }
}
