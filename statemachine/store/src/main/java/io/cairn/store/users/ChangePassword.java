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
import io.cairn.store.model.Outcome;
import io.cairn.store.model.PasswordHash;

/** Replaces a user's password; a passwordless user stays passwordless. */
public record ChangePassword(String user, PasswordHash password) implements Command {
    static ChangePassword read(CommandReader in) {
        return new ChangePassword(in.readText(), new PasswordHash(in.readBytes()));
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(UserTags.CHANGE_PASSWORD).writeText(user).writeBytes(password.bytes());
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, ADMIN, 0, RUNS, Trait.CHANGES_ACCESS);
    }

    @Override
    public String describe() {
        return "change-password " + shown(user);
    }

    @Override
    public Outcome apply(Scope scope) {
        UserRules users = scope.get(UserRules.class);
        users.put(user, users.user(user).with(password));
        return new Outcome.AuthChanged(scope.revision());
    }
}
