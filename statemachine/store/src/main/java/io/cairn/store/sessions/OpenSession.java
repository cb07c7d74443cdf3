package io.cairn.store.sessions;

import static io.cairn.store.command.OnCorruption.RUNS;
import static io.cairn.store.command.RequiredPermission.USER;
import static io.cairn.store.model.ClusterVersion.OLDEST;

import io.cairn.store.command.Command;
import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.command.Trait;
import io.cairn.store.model.Outcome;

/**
 * Opens a session, in which a client can retry a write without it being applied twice.
 *
 * @param nonce a random number that distinguishes this session from others that use the same slot of the session
 *     table, even in a restored cluster
 */
public record OpenSession(long nonce) implements Command {
    static OpenSession read(CommandReader in) {
        return new OpenSession(in.readFixed64());
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(SessionTags.OPEN_SESSION).writeFixed64(nonce);
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, USER, 0, RUNS, Trait.HOUSEKEEPING);
    }

    @Override
    public String describe() {
        return "open-session";
    }

    @Override
    public Outcome apply(Scope scope) {
        return new Sessions(scope).open(nonce);
    }
}
