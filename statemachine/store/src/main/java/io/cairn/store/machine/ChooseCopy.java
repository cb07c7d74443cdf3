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

/**
 * Chooses the copy of the data that all peers continue from after their data has diverged.
 *
 * @param suspension the index of the entry that began the suspension
 * @param fingerprint the fingerprint that the copy had when the suspension began
 */
public record ChooseCopy(long suspension, long fingerprint) implements Command {
    static ChooseCopy read(CommandReader in) {
        return new ChooseCopy(in.readVarint(), in.readFixed64());
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(MachineTags.CHOOSE_COPY).writeVarint(suspension).writeFixed64(fingerprint);
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, PEER_OR_ADMIN, 0, RUNS);
    }

    @Override
    public String describe() {
        return "choose-copy";
    }

    @Override
    public Outcome apply(Scope scope) {
        scope.get(MachineRules.class).choose(this);
        return new Outcome.Published(scope.revision());
    }
}
