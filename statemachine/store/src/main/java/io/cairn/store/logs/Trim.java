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
import io.cairn.store.model.LogInfo;
import io.cairn.store.model.Outcome;

/**
 * Removes the records before a position. If that position is beyond the log's next position, the outcome is
 * {@link Outcome.WrongPosition}.
 */
public record Trim(String log, long before) implements LogWrite {
    public Trim {
        LogInfo.checkName(log);
    }

    static Trim read(CommandReader in) {
        return new Trim(in.readText(), in.readVarint());
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(LogTags.TRIM).writeText(log).writeVarint(before);
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, new RequiredPermission.Execute(this), 0, STOPS, Trait.AUDITED);
    }

    @Override
    public String describe() {
        return "trim " + shown(log) + " " + before;
    }

    @Override
    public Outcome apply(Scope scope) {
        return new Outcome.Trimmed(scope.revision(), scope.get(LogRules.class).trim(log, before));
    }
}
