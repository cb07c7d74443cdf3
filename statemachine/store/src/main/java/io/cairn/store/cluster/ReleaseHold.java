package io.cairn.store.cluster;

import static io.cairn.store.command.OnCorruption.RUNS;
import static io.cairn.store.command.RequiredPermission.ADMIN;
import static io.cairn.store.model.ClusterVersion.OLDEST;

import io.cairn.store.command.Command;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.model.Outcome;
import io.cairn.store.timer.RestorePause;

/**
 * Resumes the retention and the timers that a restore has paused. See {@link io.cairn.store.timer.RestorePause}.
 */
public record ReleaseHold() implements Command {
    @Override
    public void write(CommandWriter out) {
        out.tag(ClusterTags.RELEASE_HOLD);
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, ADMIN, 0, RUNS);
    }

    @Override
    public String describe() {
        return "release-hold";
    }

    @Override
    public Outcome apply(Scope scope) {
        RestorePause.NONE.save(scope.rows().userData());
        return new Outcome.Published(scope.revision());
    }
}
