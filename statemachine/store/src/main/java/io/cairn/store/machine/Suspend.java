package io.cairn.store.machine;

import static io.cairn.store.command.OnCorruption.RUNS;
import static io.cairn.store.command.RequiredPermission.PEER_OR_ADMIN;
import static io.cairn.store.model.ClusterVersion.OLDEST;

import io.cairn.store.command.Command;
import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.WriteSet;

/**
 * Suspends the state machine because the peers' data differs, or adds keys and logs to those that an existing
 * suspension blocks.
 *
 * @param index the entry after which the data was compared. The command is ignored if the peers have since agreed
 *     on one copy of the data
 * @param fence the keys and logs that clients must not use
 */
public record Suspend(long index, String reason, WriteSet fence) implements Command {
    static Suspend read(CommandReader in) {
        return new Suspend(in.readVarint(), in.readText(), WriteSet.read(in));
    }

    @Override
    public void write(CommandWriter out) {
        fence.write(out.tag(MachineTags.SUSPEND).writeVarint(index).writeText(reason));
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, PEER_OR_ADMIN, 0, RUNS);
    }

    @Override
    public String describe() {
        return "suspend";
    }

    @Override
    public Outcome apply(Scope scope) {
        scope.get(MachineRules.class).suspend(this, scope.revision());
        return new Outcome.Published(scope.revision());
    }
}
