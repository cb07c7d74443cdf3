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

/** Removes a role, also from all users that have it. */
public record DeleteRole(String name) implements Command {
    static DeleteRole read(CommandReader in) {
        return new DeleteRole(in.readText());
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(UserTags.DELETE_ROLE).writeText(name);
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, ADMIN, 0, RUNS, Trait.CHANGES_ACCESS);
    }

    @Override
    public String describe() {
        return "delete-role " + shown(name);
    }

    @Override
    public Outcome apply(Scope scope) {
        UserRules users = scope.get(UserRules.class);
        require(!users.needs(name), Reason.ROOT_NEEDED);
        require(users.table().role(name) != null, Reason.ROLE_NOT_FOUND);
        users.table()
                .holders(
                        name,
                        (key, user) -> users.putCharged(key, user.without(name).encode()));
        users.delete(AuthTable.roleKey(name));
        return new Outcome.AuthChanged(scope.revision());
    }
}
