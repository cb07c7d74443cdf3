package io.cairn.store.machine;

import static io.cairn.store.command.OnCorruption.STOPS;
import static io.cairn.store.entry.CommandRejectedException.require;
import static io.cairn.store.model.ClusterVersion.OLDEST;

import io.cairn.statemachine.KeyRange;
import io.cairn.store.command.Command;
import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Operation;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.command.Rights;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.command.Trait;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Outcome.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * Runs commands in order. Each command succeeds or fails independently, so this operation cannot be part of a
 * transaction.
 */
public record SubmitAll(List<Submit> commands) implements Command, Operation {
    public SubmitAll {
        commands = List.copyOf(commands);
    }

    static SubmitAll read(CommandReader in) {
        return new SubmitAll(in.readList(() -> Submit.read(in)));
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(MachineTags.SUBMIT_ALL).writeVarint(commands.size());
        commands.forEach(submit -> out.writeBytes(submit.body()).writeText(submit.key()));
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, new RequiredPermission.Execute(this), 0, STOPS)
                .withIf(!commands.isEmpty(), Trait.CALLS_MACHINE)
                .withIf(commands.stream().anyMatch(submit -> !submit.key().isEmpty()), Trait.HAS_IDEMPOTENCY_KEY);
    }

    @Override
    public String describe() {
        return "submit-all";
    }

    @Override
    public Outcome apply(Scope scope) {
        List<Outcome> outcomes = new ArrayList<>(commands.size());
        for (Submit command : commands) {
            if (scope.hasReachedTarget()) {
                break;
            }
            Outcome outcome = scope.applyPart(command);
            if (outcome instanceof Outcome.Rejected rejected && endsBatch(rejected.reason())) {
                require(!outcomes.isEmpty(), rejected.reason());
                break;
            }
            outcomes.add(outcome);
        }
        return new Outcome.Submitted(scope.revision(), outcomes);
    }

    /** Returns whether the commands after one that was rejected for this reason would run out of order. */
    private static boolean endsBatch(Reason reason) {
        return reason == Reason.ENTRY_FULL || reason == Reason.NO_STATE_MACHINE;
    }

    @Override
    public List<Submit> parts() {
        return commands;
    }

    @Override
    public boolean isAtomic() {
        return false;
    }

    @Override
    public boolean isAllowed(Rights rights) {
        return MachinePermissions.allowsAnyCommand(rights);
    }

    @Override
    public boolean touches(Predicate<KeyRange> ranges) {
        return false;
    }

    @Override
    public Class<? extends Outcome> result() {
        return Outcome.Submitted.class;
    }
}
