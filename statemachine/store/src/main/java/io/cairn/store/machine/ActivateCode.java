package io.cairn.store.machine;

import static io.cairn.store.command.CommandText.shown;
import static io.cairn.store.command.OnCorruption.RUNS;
import static io.cairn.store.command.RequiredPermission.PEER_OR_ADMIN;
import static io.cairn.store.model.ClusterVersion.OLDEST;

import io.cairn.store.command.Command;
import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.command.UnknownCommandException;
import io.cairn.store.model.MachineCode;
import io.cairn.store.model.Outcome;

/**
 * Activates code whose chunks are all stored. If the state machine was suspended because a call stalled, an
 * activation by an operator also resumes it.
 *
 * @param automatic whether a peer initiated the activation, in which case it never replaces stored code that is
 *     already active
 */
public record ActivateCode(MachineCode code, boolean automatic) implements Command {
    private static final int AUTOMATIC = 2;

    static ActivateCode read(CommandReader in) throws UnknownCommandException {
        return new ActivateCode(MachineCode.read(in), in.readFlags(AUTOMATIC) != 0);
    }

    @Override
    public void write(CommandWriter out) {
        code.write(out.tag(MachineTags.ACTIVATE_CODE));
        out.writeByte(automatic ? AUTOMATIC : 0);
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, PEER_OR_ADMIN, 0, RUNS);
    }

    @Override
    public String describe() {
        return "activate-code " + shown(code.toString());
    }

    @Override
    public Outcome apply(Scope scope) {
        scope.get(MachineRules.class).activate(this);
        scope.get(MachineTimers.class).resolveFailed(false);
        return new Outcome.Published(scope.revision());
    }
}
