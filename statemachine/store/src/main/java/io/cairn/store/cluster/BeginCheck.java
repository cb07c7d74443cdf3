package io.cairn.store.cluster;

import static io.cairn.store.command.OnCorruption.RUNS;
import static io.cairn.store.command.RequiredPermission.PEER_OR_ADMIN;
import static io.cairn.store.model.ClusterVersion.OLDEST;

import io.cairn.store.command.Command;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.model.Outcome;

/** Makes every member verify its data and hash its state as of this entry; see {@code CheckStatus}. */
public record BeginCheck() implements Command {
    @Override
    public void write(CommandWriter out) {
        out.tag(ClusterTags.BEGIN_CHECK);
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, PEER_OR_ADMIN, 0, RUNS);
    }

    @Override
    public String describe() {
        return "begin-check";
    }

    @Override
    public Outcome apply(Scope scope) {
        return ClusterOverlay.change(
                scope,
                before -> before.with(before.checks().begin(scope.entryId().index(), scope.timeMillis())));
    }
}
