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
import io.cairn.store.sessions.IdempotencyKeys;

/** Removes a user. */
public record DeleteUser(String name) implements Command {
    static DeleteUser read(CommandReader in) {
        return new DeleteUser(in.readText());
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(UserTags.DELETE_USER).writeText(name);
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, ADMIN, 0, RUNS, Trait.CHANGES_ACCESS);
    }

    @Override
    public String describe() {
        return "delete-user " + shown(name);
    }

    @Override
    public Outcome apply(Scope scope) {
        UserRules users = scope.get(UserRules.class);
        require(!users.needs(name), Reason.ROOT_NEEDED);
        require(users.table().user(name) != null, Reason.USER_NOT_FOUND);
        users.delete(AuthTable.userKey(name));
        if (users.versions().hasV11()) {
            scope.get(IdempotencyKeys.class).forget(name, scope.timeMillis());
        }
        return new Outcome.AuthChanged(scope.revision());
    }
}
