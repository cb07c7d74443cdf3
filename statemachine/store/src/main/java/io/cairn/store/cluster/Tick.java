package io.cairn.store.cluster;

import static io.cairn.store.command.OnCorruption.RUNS;
import static io.cairn.store.command.RequiredPermission.PEER_OR_ADMIN;
import static io.cairn.store.model.ClusterVersion.OLDEST;

import io.cairn.store.command.Command;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.command.Trait;
import io.cairn.store.model.Outcome;

/**
 * Has no effect of its own. Its entry advances the cluster time, so that timers fire and records expire while no
 * client writes.
 */
public record Tick() implements Command {
    @Override
    public void write(CommandWriter out) {
        out.tag(ClusterTags.TICK);
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, PEER_OR_ADMIN, 0, RUNS, Trait.HOUSEKEEPING);
    }

    @Override
    public String describe() {
        return "tick";
    }

    @Override
    public Outcome apply(Scope scope) {
        return new Outcome.Published(scope.revision());
    }
}
