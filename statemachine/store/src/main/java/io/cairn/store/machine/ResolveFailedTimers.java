package io.cairn.store.machine;

import static io.cairn.store.command.OnCorruption.RUNS;
import static io.cairn.store.command.RequiredPermission.PEER_OR_ADMIN;
import static io.cairn.store.model.ClusterVersion.V1_1;

import io.cairn.store.command.Command;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.model.Outcome;

/** Reschedules or discards all failed timers. */
public record ResolveFailedTimers(boolean discard) implements Command {
    @Override
    public void write(CommandWriter out) {
        out.tag(discard ? MachineTags.DISCARD_TIMERS : MachineTags.RETRY_TIMERS);
    }

    @Override
    public Terms terms() {
        return new Terms(V1_1, PEER_OR_ADMIN, 0, RUNS);
    }

    @Override
    public String describe() {
        return "resolve-failed-timers";
    }

    @Override
    public Outcome apply(Scope scope) {
        scope.get(MachineTimers.class).resolveFailed(discard);
        return new Outcome.Published(scope.revision());
    }
}
