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
import io.cairn.store.command.UnknownCommandException;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Outcome.Reason;
import io.cairn.store.model.PasswordHash;
import java.util.List;

/** Creates a user without roles. A user without a password can authenticate only by certificate. */
public record AddUser(String name, boolean noPassword, PasswordHash password) implements Command {
    static AddUser read(CommandReader in) throws UnknownCommandException {
        return new AddUser(in.readText(), in.readFlag(), new PasswordHash(in.readBytes()));
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(UserTags.ADD_USER).writeText(name).writeFlag(noPassword).writeBytes(password.bytes());
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, ADMIN, 0, RUNS, Trait.CHANGES_ACCESS);
    }

    @Override
    public String describe() {
        return "add-user " + shown(name);
    }

    @Override
    public Outcome apply(Scope scope) {
        UserRules users = scope.get(UserRules.class);
        require(users.table().user(name) == null, Reason.USER_EXISTS);
        users.put(name, new UserRow(noPassword, password, List.of()));
        return new Outcome.AuthChanged(scope.revision());
    }
}
