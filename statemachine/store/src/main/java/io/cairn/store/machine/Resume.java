package io.cairn.store.machine;

import static io.cairn.store.command.OnCorruption.RUNS;
import static io.cairn.store.command.RequiredPermission.PEER_OR_ADMIN;
import static io.cairn.store.model.ClusterVersion.OLDEST;

import io.cairn.store.cluster.SetAlarm;
import io.cairn.store.command.Command;
import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.logs.Sequences;
import io.cairn.store.model.CheckStatus;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.WriteSet;

/** Ends the suspension that began at the given entry. If the data differed, a copy must have been chosen. */
public record Resume(long suspension) implements Command {
    static Resume read(CommandReader in) {
        return new Resume(in.readVarint());
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(MachineTags.RESUME).writeVarint(suspension);
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, PEER_OR_ADMIN, 0, RUNS);
    }

    @Override
    public String describe() {
        return "resume";
    }

    @Override
    public Outcome apply(Scope scope) {
        MachineRules rules = scope.get(MachineRules.class);
        Suspension ended = rules.resume(suspension);
        if (rules.state().agreedIndex() == scope.entryId().index()) {
            // A full corruption check may have raised an alarm for the same divergence, which is now resolved.
            new SetAlarm(CheckStatus.DISPUTE, false).apply(scope);
            if (ended.fence().equals(WriteSet.ALL)) {
                // The operator has chosen one peer's copy of the data. Skip the sequence numbers that the discarded
                // copies may have allocated.
                Sequences.restore(scope.rows().userData(), scope.timeMillis());
            }
        }
        return new Outcome.Published(scope.revision());
    }
}
