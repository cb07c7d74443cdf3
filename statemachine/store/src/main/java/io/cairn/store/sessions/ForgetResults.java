package io.cairn.store.sessions;

import static io.cairn.store.command.OnCorruption.STOPS;
import static io.cairn.store.model.ClusterVersion.V2_1;

import io.cairn.store.command.Command;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.model.Outcome;

/** Begins to delete the users' data from the outcomes that are kept for retries; see {@link StoredResults}. */
public record ForgetResults() implements Command {
    @Override
    public void write(CommandWriter out) {
        out.tag(SessionTags.FORGET_RESULTS);
    }

    @Override
    public Terms terms() {
        return new Terms(V2_1, RequiredPermission.PEER_OR_ADMIN, 0, STOPS);
    }

    @Override
    public String describe() {
        return "forget-results";
    }

    @Override
    public Outcome apply(Scope scope) {
        new StoredResults(scope.rows(), scope.budget()).begin();
        return new Outcome.Published(scope.revision());
    }
}
