package io.cairn.cli.logs;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.command.CommandGroup;
import io.cairn.cli.command.ReadingCommand;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.client.CairnClient;
import io.cairn.client.Cursor;
import io.cairn.client.Log;
import io.cairn.common.ShellWord;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "log",
        description = "Appends to, reads and manages logs",
        subcommands = {
            AppendCommand.class,
            ReadCommand.class,
            LogCommand.Trim.class,
            WorkCommand.class,
            DelayedCommand.class,
            LogImportCommand.class,
            RetainCommand.class,
            RetentionsCommand.class,
            RedactCommand.class,
            PurgeCommand.class,
            DeleteCommand.class,
            LogCommand.Info.class,
            LogCommand.ListLogs.class,
            CursorCommand.class
        })
public final class LogCommand extends CommandGroup {
    /** Prints one row for each log. */
    abstract static class Summary extends ClientCommand {
        final int show(Log.Info log) {
            output(LogTables.json(log), LogTables.logs(List.of(log)));
            return ExitCode.OK;
        }
    }

    @Command(
            name = "trim",
            description = {
                "Deletes the records before a position",
                "",
                "Example:",
                "  cairn log trim orders --before=1000"
            })
    static final class Trim extends Summary {
        @Parameters(paramLabel = "NAME", description = "name of the log")
        private String name = "";

        @Option(
                names = "--before",
                required = true,
                paramLabel = "POSITION",
                description = "the first position to keep")
        private long before;

        @Override
        protected int run(CairnClient client) {
            return show(LogNames.literal(client, name).trim(before));
        }
    }

    @Command(
            name = "info",
            description = "Shows the positions, size and retention of a log, and the lag of its cursors")
    static final class Info extends ClientCommand {
        @Parameters(paramLabel = "NAME", description = "name of the log")
        private String name = "";

        @Override
        protected int run(CairnClient client) {
            Log.Info log = LogNames.literal(client, name).info();
            List<Cursor.Info> cursors = LogNames.literal(client, name).cursors();
            output(
                    () -> LogTables.json(log)
                            .put(
                                    "cursors",
                                    cursors.stream().map(LogTables::json).toList()),
                    () -> {
                        printColumns(LogTables.logs(List.of(log)));
                        if (!cursors.isEmpty()) {
                            console().line("");
                            printColumns(LogTables.cursors(cursors));
                        }
                    });
            return ExitCode.OK;
        }
    }

    @Command(name = "list", description = "Lists the logs that you have permission to read")
    static final class ListLogs extends ReadingCommand.WithAt {
        @Parameters(arity = "0..1", paramLabel = "PREFIX", description = "list only the logs with this prefix")
        private String prefix = "";

        @Option(
                names = "--after",
                paramLabel = "NAME",
                description = "continue after this log, which is the last log of the previous page")
        private String after = "";

        @Option(names = "--limit", paramLabel = "COUNT", description = "maximum number of logs to list (default: 1000)")
        private int limit = 1000;

        @Override
        protected void check() {
            if (limit < 1) {
                throw CliException.badArguments("--limit must be at least 1");
            }
        }

        @Override
        protected int run(CairnClient client) {
            List<Log.Info> found = LogNames.prefix(client, prefix)
                    .listAfter(after)
                    .limit(limit + 1L)
                    .toList();
            List<Log.Info> page = found.subList(0, Math.min(limit, found.size()));
            output(page.stream().map(LogTables::json).toList(), LogTables.logs(page));
            if (found.size() > limit) {
                console()
                        .error("more logs follow; continue with --after="
                                + ShellWord.of(page.get(limit - 1).name()));
            }
            return ExitCode.OK;
        }
    }
}
