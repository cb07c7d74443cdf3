package io.cairn.store.users;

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
import io.cairn.store.model.TokenKey;

/**
 * Enables authentication, after which every client command needs an authorized user. The user root must exist and
 * have the role root, so that users can still be managed. If authentication is already enabled, nothing changes and
 * issued tokens stay valid.
 */
public record EnableAuth(TokenKey key) implements Command {
    static EnableAuth read(CommandReader in) {
        return new EnableAuth(new TokenKey(in.readBytes()));
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(UserTags.ENABLE_AUTH).writeBytes(key.bytes());
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, ADMIN, 0, RUNS, Trait.CHANGES_ACCESS);
    }

    @Override
    public String describe() {
        return "enable-auth";
    }

    @Override
    public Outcome apply(Scope scope) {
        UserRules users = scope.get(UserRules.class);
        if (users.table().tokenKey() == null) {
            UserRow root = users.table().user(UserRules.ROOT);
            require(root != null, Reason.ROOT_NOT_FOUND);
            require(root != null && root.roles().contains(UserRules.ROOT), Reason.ROOT_WITHOUT_ROLE);
            users.enable(key);
        }
        return new Outcome.AuthChanged(scope.revision());
    }
}
