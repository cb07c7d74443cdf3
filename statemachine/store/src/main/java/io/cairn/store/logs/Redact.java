package io.cairn.store.logs;

import static io.cairn.store.command.CommandText.shown;
import static io.cairn.store.command.OnCorruption.STOPS;
import static io.cairn.store.model.ClusterVersion.V2_0;
import static io.cairn.store.model.ClusterVersion.V2_1;

import io.cairn.store.command.CommandReader;
import io.cairn.store.command.CommandWriter;
import io.cairn.store.command.RequiredPermission;
import io.cairn.store.command.Scope;
import io.cairn.store.command.Terms;
import io.cairn.store.command.Trait;
import io.cairn.store.model.LogInfo;
import io.cairn.store.model.Outcome;
import java.util.List;

/**
 * Erases the value, headers and tags of a record. It does nothing if the record is trimmed. The outcome is
 * {@link Outcome.WrongPosition} if the log has not reached the position, or has another record there.
 *
 * @param sequence the sequence number that the record must have, or 0 for any
 * @param keptTags those of its tags that the record keeps
 */
public record Redact(String log, long position, long sequence, List<String> keptTags) implements LogWrite {
    public Redact {
        LogInfo.checkName(log);
        keptTags = List.copyOf(keptTags);
    }

    public Redact(String log, long position, long sequence) {
        this(log, position, sequence, List.of());
    }

    static Redact readWithKeptTags(CommandReader in) {
        return new Redact(in.readText(), in.readVarint(), in.readVarint(), in.readTexts());
    }

    static Redact read(CommandReader in) {
        return new Redact(in.readText(), in.readVarint(), in.readVarint());
    }

    @Override
    public void write(CommandWriter out) {
        out.tag(keptTags.isEmpty() ? LogTags.REDACT : LogTags.REDACT_KEEPING_TAGS)
                .writeText(log)
                .writeVarint(position)
                .writeVarint(sequence);
        if (!keptTags.isEmpty()) {
            out.writeTexts(keptTags);
        }
    }

    @Override
    public Terms terms() {
        return new Terms(
                keptTags.isEmpty() ? V2_0 : V2_1, new RequiredPermission.Execute(this), 0, STOPS, Trait.AUDITED);
    }

    @Override
    public String describe() {
        return "redact " + shown(log) + " " + position;
    }

    @Override
    public Outcome apply(Scope scope) {
        return new Outcome.Trimmed(scope.revision(), scope.get(LogRules.class).redact(this));
    }
}
