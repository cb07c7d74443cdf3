package io.cairn.store.machine;

import static io.cairn.store.command.CommandText.shown;
import static io.cairn.store.command.OnCorruption.STOPS;
import static io.cairn.store.command.RequiredPermission.PEER_OR_ADMIN;
import static io.cairn.store.model.ClusterVersion.OLDEST;

import io.cairn.common.Bytes;
import io.cairn.store.command.Command;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.command.Trait;
import io.cairn.store.model.Outcome;

/**
 * The embedding application's command for its {@link io.cairn.statemachine.StateMachine}. Unlike an
 * {@link Submit}, it needs no permission, so it must never be made from a client's request.
 *
 * @param mayPut false if the command was submitted while the store had no space; it is then rejected if it adds
 *     data
 */
public record MachineCommand(Bytes body, boolean mayPut) implements Command {
    public MachineCommand(Bytes body) {
        this(body, true);
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(mayPut ? MachineTags.COMMAND : MachineTags.COMMAND_WITHOUT_PUTS).writeBytes(body);
    }

    @Override
    public Terms terms() {
        return new Terms(
                OLDEST, PEER_OR_ADMIN, mayPut ? Terms.WRITE_BYTES + body.length() : 0, STOPS, Trait.CALLS_MACHINE);
    }

    @Override
    public Bytes machineCommand() {
        return body;
    }

    @Override
    public String describe() {
        return "submit " + shown(body);
    }

    @Override
    public Outcome apply(Scope scope) {
        return scope.get(MachineRunner.class)
                .apply(new Submit(body), new MachineRunner.Origin(scope.sender().user(), _ -> true, mayPut, false));
    }
}
