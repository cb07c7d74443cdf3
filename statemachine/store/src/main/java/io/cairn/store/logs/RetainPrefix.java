package io.cairn.store.logs;

import static io.cairn.store.command.CommandText.shown;
import static io.cairn.store.command.OnCorruption.STOPS;
import static io.cairn.store.model.ClusterVersion.V2_0;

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
import io.cairn.store.command.UnknownCommandException;
import io.cairn.store.model.LogInfo;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Outcome;
import io.cairn.store.model.Retention;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Replaces the retention that the logs with a prefix inherit. The outcome describes an empty log with the prefix as its name.
 *
 * @param retention empty to remove the retention of this prefix
 */
public record RetainPrefix(String prefix, Optional<Retention> retention) implements Command, Operation {
    public RetainPrefix {
        LogSelector.prefix(prefix);
    }

    static RetainPrefix read(CommandReader in) throws UnknownCommandException {
        return new RetainPrefix(in.readText(), in.readFlag() ? Optional.of(Retention.read(in)) : Optional.empty());
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(LogTags.RETAIN_PREFIX).writeText(prefix).writeFlag(retention.isPresent());
        retention.ifPresent(bounds -> bounds.write(out));
    }

    @Override
    public Terms terms() {
        return new Terms(V2_0, new RequiredPermission.Execute(this), 0, STOPS, Trait.AUDITED);
    }

    @Override
    public String describe() {
        return "retain-prefix " + shown(prefix);
    }

    @Override
    public Outcome apply(Scope scope) {
        scope.get(LogRules.class).retention().retainPrefix(prefix, retention.orElse(null), scope.sender());
        return new Outcome.Trimmed(scope.revision(), new LogInfo(prefix, 1, 1, 0, retention.orElse(Retention.NONE)));
    }

    @Override
    public boolean isAllowed(Rights rights) {
        return touches(names -> rights.mayWrite(names) && rights.mayRead(names));
    }

    @Override
    public boolean touches(Predicate<KeyRange> ranges) {
        return ranges.test(LogSelector.prefix(prefix).range());
    }

    @Override
    public Class<? extends Outcome> result() {
        return Outcome.Trimmed.class;
    }
}
