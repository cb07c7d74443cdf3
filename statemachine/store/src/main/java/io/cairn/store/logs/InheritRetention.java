package io.cairn.store.logs;

import static io.cairn.store.command.CommandText.shown;
import static io.cairn.store.command.OnCorruption.STOPS;
import static io.cairn.store.model.ClusterVersion.V2_0;

import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.command.Trait;
import io.cairn.store.model.LogInfo;
import io.cairn.store.model.Outcome;

/** Removes a log's own retention, so that the retention of a prefix applies to it. */
public record InheritRetention(String log) implements LogWrite {
    public InheritRetention {
        LogInfo.checkName(log);
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(LogTags.INHERIT_RETENTION).writeText(log);
    }

    @Override
    public Terms terms() {
        return new Terms(V2_0, new RequiredPermission.Execute(this), 0, STOPS, Trait.AUDITED);
    }

    @Override
    public String describe() {
        return "inherit-retention " + shown(log);
    }

    @Override
    public Outcome apply(Scope scope) {
        return new Outcome.Trimmed(
                scope.revision(), scope.get(LogRules.class).retention().inherit(log));
    }
}
