package io.cairn.cli.logs;

import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.client.CairnClient;
import io.cairn.client.Log;
import io.cairn.client.LogSource;
import io.cairn.client.Logs;
import io.cairn.common.ByteSize;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "retain",
        description = {
            "Sets the retention limits of a log, or of all logs with a prefix",
            "",
            "The oldest records are trimmed automatically while any limit is exceeded. This command"
                    + " replaces all previous limits, but a log that waits for cursors continues to. To keep all"
                    + " records, pass only --records=0. The limits of a prefix apply to each of its logs that has none of its own, including later logs.",
            "",
            "Examples:",
            "  cairn log retain orders --age=72h --bytes=64MiB",
            "  cairn log retain --prefix session/ --age=24h --delete-empty"
        })
final class RetainCommand extends LogCommand.Summary {
    @Parameters(paramLabel = "NAME", description = "name of the log, or a prefix with --prefix")
    private String name = "";

    @Option(names = "--prefix", description = "set the limits that all logs whose names begin with NAME inherit")
    private boolean prefix;

    @Option(names = "--records", paramLabel = "COUNT", description = "maximum number of records to keep")
    private @Nullable Long records;

    @Option(names = "--bytes", paramLabel = "SIZE", description = "maximum total size of the records, such as 64MiB")
    private @Nullable String bytes;

    @Option(names = "--age", paramLabel = "DURATION", description = "maximum age of a record, such as 72h")
    private @Nullable Duration age;

    @Option(
            names = "--wait-for-cursors",
            negatable = true,
            fallbackValue = "true",
            description = "keep records that exceed the limits until all cursors have passed them (default: as before)")
    private @Nullable Boolean waitsForCursors;

    @Option(names = "--delete-empty", description = "with --prefix, delete a log once it has no records")
    private boolean deletesEmpty;

    @Option(names = "--inherit", description = "remove these limits, so that those of a shorter prefix apply")
    private boolean inherits;

    @Mixin
    private final Confirmation confirmation = new Confirmation();

    private Log.Retention retention = Log.Retention.NONE;

    @Override
    protected void check() {
        boolean hasLimit = records != null || bytes != null || age != null;
        if (inherits && (hasLimit || deletesEmpty || waitsForCursors != null)) {
            throw CliException.badArguments("--inherit cannot be combined with limits");
        }
        if (!inherits && !hasLimit) {
            throw CliException.badArguments("give --records, --bytes or --age; --records=0 alone keeps everything");
        }
        if (deletesEmpty && !prefix) {
            throw CliException.badArguments("--delete-empty needs --prefix");
        }
        try {
            retention = new Log.Retention(
                    records == null ? 0 : records,
                    bytes == null ? 0 : size(bytes),
                    age == null ? Duration.ZERO : age,
                    false);
        } catch (IllegalArgumentException e) {
            throw CliException.badArguments(e);
        }
    }

    @Override
    protected int run(CairnClient client) {
        return prefix ? retain(LogNames.prefix(client, name)) : retain(LogNames.literal(client, name));
    }

    private int retain(Log log) {
        if (inherits) {
            return show(log.inheritRetention());
        }
        boolean waits = waitsForCursors == null ? log.info().retention().waitsForCursors() : waitsForCursors;
        Log.Info info = log.retain(waits ? retention.waitingForCursors() : retention);
        if (waits) {
            warnOfIgnoredCursors(log);
        }
        return show(info);
    }

    private int retain(Logs logs) {
        // An unset shell variable also gives the empty prefix.
        if (name.isEmpty() && (deletesEmpty || !retention.equals(Log.Retention.NONE))) {
            confirmation.require(
                    console(), "the prefix is empty, so these limits trim every log that has none of its own");
        }
        if (inherits) {
            logs.inheritRetention();
        } else {
            boolean waits = waitsForCursors == null
                    ? rule(logs).stream().anyMatch(rule -> rule.retention().waitsForCursors())
                    : waitsForCursors;
            logs.retain(waits ? retention.waitingForCursors() : retention, deletesEmpty);
            if (waits) {
                warnOfIgnoredCursors(logs);
            }
        }
        List<Logs.PrefixRetention> rule = rule(logs);
        output(rule.stream().map(LogTables::json).toList(), LogTables.retentions(rule));
        return ExitCode.OK;
    }

    private List<Logs.PrefixRetention> rule(Logs logs) {
        return logs.retentions().stream()
                .filter(rule -> rule.prefix().equals(name))
                .toList();
    }

    private void warnOfIgnoredCursors(LogSource logs) {
        logs.cursors().stream()
                .filter(cursor -> !cursor.holdsRetention())
                .forEach(cursor -> console()
                        .error("retention does not wait for the cursor " + cursor.name()
                                + " of a reader. If it should, run " + CursorAdvice.protect(cursor)));
    }

    private static long size(String text) {
        try {
            return ByteSize.parse(text);
        } catch (IllegalArgumentException e) {
            throw CliException.badArguments(new IllegalArgumentException(text + " is " + e.getMessage(), e));
        } catch (ArithmeticException e) {
            throw CliException.badArguments(new IllegalArgumentException(text + " is too large", e));
        }
    }
}
