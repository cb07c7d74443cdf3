package io.cairn.store.logs;

import static io.cairn.store.command.CommandText.shown;
import static io.cairn.store.command.OnCorruption.STOPS;
import static io.cairn.store.entry.CommandRejectedException.require;
import static io.cairn.store.model.ClusterVersion.OLDEST;

import io.cairn.store.command.Command;
import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.command.Trait;
import io.cairn.store.model.LogInfo;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Outcome.Reason;
import io.cairn.store.model.Retention;
import java.util.HashSet;
import java.util.Set;

/** Replaces a log's retention, which takes effect immediately. */
public record Retain(String log, Retention retention) implements LogWrite {
    public Retain {
        LogInfo.checkName(log);
    }

    static Retain read(CommandReader in) {
        return new Retain(in.readText(), Retention.read(in));
    }

    @Override
    public void write(CommandWriter out) {
        retention.write(out.tag(LogTags.RETAIN).writeText(log));
    }

    @Override
    public Terms terms() {
        return new Terms(OLDEST, new RequiredPermission.Execute(this), 0, STOPS, Trait.AUDITED);
    }

    @Override
    public String describe() {
        return "retain " + shown(log);
    }

    @Override
    public Outcome apply(Scope scope) {
        LogRules logs = scope.get(LogRules.class);
        // Retention can free space, so it may be set during a NOSPACE alarm, unless that would create the log.
        require(scope.sender().hasSpace() || logs.exists(log), Reason.NO_SPACE);
        return new Outcome.Trimmed(scope.revision(), logs.retention().retain(log, retention, scope.sender()));
    }

    /** Returns the logs whose retention a command may set, as a new set. */
    public static Set<String> logsIn(Command command) {
        Set<String> logs = new HashSet<>();
        command.contains(action -> {
            if (action instanceof Retain retain) {
                logs.add(retain.log);
            }
            return false;
        });
        return logs;
    }
}
