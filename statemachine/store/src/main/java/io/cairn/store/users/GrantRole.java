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

/** Grants a role to a user; a no-op if already granted. The role "root" need not exist. */
public record GrantRole(String user, String role) implements Command {
    static GrantRole read(CommandReader in) {
        return new GrantRole(in.readText(), in.readText());
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(UserTags.GRANT_ROLE).writeText(user).writeText(role);
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, ADMIN, 0, RUNS, Trait.CHANGES_ACCESS);
    }

    @Override
    public String describe() {
        return "grant-role " + shown(user) + " " + shown(role);
    }

    @Override
    public Outcome apply(Scope scope) {
        UserRules users = scope.get(UserRules.class);
        UserRow row = users.user(user);
        require(role.equals(UserRules.ROOT) || users.table().role(role) != null, Reason.ROLE_NOT_FOUND);
        if (!row.roles().contains(role)) {
            users.put(user, row.with(role));
        }
        return new Outcome.AuthChanged(scope.revision());
    }
}
