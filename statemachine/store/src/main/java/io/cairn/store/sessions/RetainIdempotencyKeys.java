package io.cairn.store.sessions;

import static io.cairn.store.command.OnCorruption.RUNS;
import static io.cairn.store.command.RequiredPermission.ADMIN;
import static io.cairn.store.model.ClusterVersion.V1_1;

import io.cairn.store.command.Command;
import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.model.Outcome;

/** Sets how long idempotency keys are remembered, including those that exist already. */
public record RetainIdempotencyKeys(long millis) implements Command {
    static RetainIdempotencyKeys read(CommandReader in) {
        return new RetainIdempotencyKeys(in.readVarint());
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(SessionTags.RETAIN_IDEMPOTENCY_KEYS).writeVarint(millis);
    }

    @Override
    public Terms terms() {
        return new Terms(V1_1, ADMIN, 0, RUNS);
    }

    @Override
    public String describe() {
        return "retain-idempotency-keys";
    }

    @Override
    public Outcome apply(Scope scope) {
        scope.get(IdempotencyKeys.class).retain(millis);
        return new Outcome.Published(scope.revision());
    }
}
