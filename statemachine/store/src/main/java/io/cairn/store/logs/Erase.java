package io.cairn.store.logs;

import static io.cairn.store.command.CommandText.shown;
import static io.cairn.store.command.OnCorruption.STOPS;
import static io.cairn.store.model.ClusterVersion.V2_1;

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
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Outcome;
import java.util.List;
import java.util.function.Predicate;

/**
 * Redacts the next records with a tag: those in delayed appends, in the logs, and in the dead letters of these logs. Repeat it
 * from the position in the {@link Outcome.Erased} until that has no more. Delayed appends go first, and the rest in commit order, so
 * a copy that is made meanwhile is still ahead.
 *
 * @param keptTags the tags that the records keep. One that ends with {@code *} stands for all tags with that prefix, except the erased one.
 * @param afterLog the log of the last delayed append that was examined, or empty
 * @param after the ID of that append, or else the sequence number up to which records were examined. The first step has 0.
 */
public record Erase(LogSelector logs, String tag, List<String> keptTags, String afterLog, long after)
        implements Command, Operation {
    public Erase {
        keptTags = List.copyOf(keptTags);
    }

    static Erase read(CommandReader in) {
        return new Erase(LogSelector.read(in), in.readText(), in.readTexts(), in.readText(), in.readVarint());
    }

    @Override
    public void write(CommandWriter out) {
        logs.write(out.tag(LogTags.ERASE))
                .writeText(tag)
                .writeTexts(keptTags)
                .writeText(afterLog)
                .writeVarint(after);
    }

    boolean keeps(String other) {
        return keptTags.stream()
                .anyMatch(kept -> kept.equals(other)
                        || (kept.endsWith("*")
                                && !other.equals(tag)
                                && other.startsWith(kept.substring(0, kept.length() - 1))));
    }

    @Override
    public Terms terms() {
        return new Terms(V2_1, new RequiredPermission.Execute(this), 0, STOPS, Trait.AUDITED);
    }

    /** The tag may be the personal data that is erased, so it stays out of the audit log. */
    @Override
    public String describe() {
        return "erase " + shown(logs.toString());
    }

    @Override
    public Outcome apply(Scope scope) {
        return scope.get(LogRules.class).erasure(this).run(scope.revision());
    }

    @Override
    public boolean isAllowed(Rights rights) {
        return rights.mayWrite(logs.range()) && rights.mayRead(logs.range());
    }

    /** A dead letter can be in any log. */
    @Override
    public boolean touches(Predicate<KeyRange> ranges) {
        return ranges.test(LogSelector.prefix("").range());
    }

    @Override
    public Class<? extends Outcome> result() {
        return Outcome.Erased.class;
    }
}
