package io.cairn.store.logs;

import static io.cairn.store.command.CommandText.shown;
import static io.cairn.store.command.OnCorruption.STOPS;
import static io.cairn.store.model.ClusterVersion.OLDEST;

import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.command.Trait;
import io.cairn.store.command.UnknownCommandException;
import io.cairn.store.model.LogInfo;
import io.cairn.store.model.Outcome;

/**
 * Removes a log with its records and its retention. The outcome describes the log as it was.
 *
 * @param forced false to reject the deletion if a cursor has not yet consumed the log's last record
 */
public record DeleteLog(String log, boolean forced) implements LogWrite {
    public DeleteLog {
        LogInfo.checkName(log);
    }

    static DeleteLog read(CommandReader in) throws UnknownCommandException {
        return new DeleteLog(in.readText(), in.readFlag());
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(LogTags.DELETE_LOG).writeText(log).writeFlag(forced);
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, new RequiredPermission.Execute(this), 0, STOPS, Trait.AUDITED);
    }

    @Override
    public String describe() {
        return "delete-log " + (forced ? "--force " : "") + shown(log);
    }

    @Override
    public Outcome apply(Scope scope) {
        return new Outcome.Trimmed(scope.revision(), scope.get(LogRules.class).delete(log, forced));
    }
}
