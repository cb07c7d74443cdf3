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

/** Creates a role without permissions. */
public record AddRole(String name) implements Command {
    static AddRole read(CommandReader in) {
        return new AddRole(in.readText());
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(UserTags.ADD_ROLE).writeText(name);
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, ADMIN, 0, RUNS, Trait.CHANGES_ACCESS);
    }

    @Override
    public String describe() {
        return "add-role " + shown(name);
    }

    @Override
    public Outcome apply(Scope scope) {
        UserRules users = scope.get(UserRules.class);
        require(users.table().role(name) == null, Reason.ROLE_EXISTS);
        users.put(name, RoleRow.EMPTY);
        return new Outcome.AuthChanged(scope.revision());
    }
}
