package io.cairn.cli.logs;

import io.cairn.cli.text.CliException;
import io.cairn.cli.text.Console;
import io.cairn.client.CairnClient;
import io.cairn.client.Cursor;
import io.cairn.client.LogSource;
import io.cairn.client.Start;
import io.cairn.common.ShellWord;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The options that select one log, or all logs with a prefix, and optionally a tag. */
final class SourceOptions {
    @Parameters(index = "0", paramLabel = "NAME", description = "name of the log, or a prefix with --prefix")
    private String name = "";

    @Option(
            names = "--prefix",
            description = "select all logs whose names begin with NAME, with their records in commit order")
    private boolean prefix;

    @Option(names = "--tag", paramLabel = "TAG", description = "select only the records with this tag")
    private @Nullable String tag;

    boolean hasTag() {
        return tag != null;
    }

    /** Returns the command that deletes each cursor that overlaps the logs and selects the same tag. */
    List<String> deletionsOfTaggedCursors(LogSource logs) {
        return logs.cursors().stream()
                .filter(cursor -> cursor.tag().equals(tag))
                .map(cursor -> CursorAdvice.command("delete", cursor.isPrefix(), cursor.logs(), cursor.name()))
                .toList();
    }

    boolean isPrefix() {
        return prefix;
    }

    /**
     * Returns the logs for a command that would create the cursor if it is missing. Warns of a new cursor on logs
     * without records, because their name may be mistyped.
     *
     * @throws CliException if only a cursor on other, overlapping logs has that name, as when --prefix was forgotten
     */
    LogSource forCursor(CairnClient client, String cursor, Console console) {
        LogSource logs = in(client);
        List<Cursor.Info> namesakes = logs.cursors().stream()
                .filter(other -> other.name().equals(cursor))
                .toList();
        if (!namesakes.isEmpty()
                && namesakes.stream()
                        .noneMatch(other ->
                                other.isPrefix() == prefix && other.logs().equals(name))) {
            Cursor.Info other = namesakes.get(0);
            throw CliException.badArguments("the cursor " + cursor + " belongs to "
                    + (other.isPrefix() ? "--prefix " : "") + ShellWord.of(other.logs())
                    + "; name those logs, or choose another name for a new cursor");
        }
        if (namesakes.isEmpty() && logs.read(Start.last(1), 1).findAny().isEmpty()) {
            console.error("note: the cursor " + cursor + " is new, and " + (prefix ? "--prefix " : "")
                    + ShellWord.of(name) + " has no records" + (tag == null ? "" : " with that tag"));
        }
        return logs;
    }

    /** Returns the command that lets the cursor continue without the records that it has missed. */
    String skipRemovedAdvice(String cursor) {
        return CursorAdvice.command("reset --skip-removed", prefix, name, cursor);
    }

    LogSource in(CairnClient client) {
        LogSource logs = prefix ? LogNames.prefix(client, name) : LogNames.literal(client, name);
        try {
            return tag == null ? logs : logs.tagged(tag);
        } catch (IllegalArgumentException e) {
            throw CliException.badArguments(e);
        }
    }
}
