package io.cairn.store.users;

import static io.cairn.store.command.OnCorruption.RUNS;
import static io.cairn.store.command.RequiredPermission.ADMIN;
import static io.cairn.store.model.ClusterVersion.OLDEST;

import io.cairn.store.command.Command;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.command.Trait;
import io.cairn.store.model.Outcome;

/** Disables authentication and discards the signing key, which invalidates all tokens. */
public record DisableAuth() implements Command {
    @Override
    public void write(CommandWriter out) {
        out.tag(UserTags.DISABLE_AUTH);
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, ADMIN, 0, RUNS, Trait.CHANGES_ACCESS);
    }

    @Override
    public String describe() {
        return "disable-auth";
    }

    @Override
    public Outcome apply(Scope scope) {
        UserRules users = scope.get(UserRules.class);
        if (users.table().tokenKey() != null) {
            users.disable();
        }
        return new Outcome.AuthChanged(scope.revision());
    }
}
