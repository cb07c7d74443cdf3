package io.cairn.cli.logs;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.command.CommandGroup;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.Table;
import io.cairn.client.CairnClient;
import io.cairn.client.Log;
import io.cairn.common.ByteSize;
import io.cairn.common.GoDuration;
import java.time.Duration;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "log",
        description = "Appends to named logs, and reads, trims and lists them",
        subcommands = {
            AppendCommand.class,
            ReadCommand.class,
            LogCommand.Trim.class,
            LogCommand.Retain.class,
            LogCommand.Info.class
        })
public final class LogCommand extends CommandGroup {
    /** Prints one row for each log. */
    abstract static class Summary extends ClientCommand {
        final int show(Log.Info log) {
            output(json(log), table(List.of(log)));
            return ExitCode.OK;
        }
    }

    @Command(name = "trim", description = "Removes the records before a position")
    static final class Trim extends Summary {
        @Parameters(paramLabel = "NAME", description = "the log")
        private String name = "";

        @Option(
                names = "--before",
                required = true,
                paramLabel = "POSITION",
                description = "the first position to keep")
        private long before;

        @Override
        protected int run(CairnClient client) {
            return show(client.log(name).trim(before));
        }
    }

    @Command(name = "retain", description = "Replaces the bounds beyond which a log's oldest records are trimmed")
    static final class Retain extends Summary {
        @Parameters(paramLabel = "NAME", description = "the log")
        private String name = "";

        @Option(names = "--records", paramLabel = "COUNT", description = "keep this many records")
        private @Nullable Long records;

        @Option(names = "--bytes", paramLabel = "SIZE", description = "keep this many bytes, such as 64MiB")
        private @Nullable String bytes;

        @Option(names = "--age", paramLabel = "DURATION", description = "keep records for this long, such as 72h")
        private @Nullable Duration age;

        private Log.Retention retention = Log.Retention.NONE;

        @Override
        protected void check() {
            if (records == null && bytes == null && age == null) {
                throw CliException.badArguments("give --records, --bytes or --age; --records=0 alone keeps everything");
            }
            try {
                retention = new Log.Retention(
                        records == null ? 0 : records,
                        bytes == null ? 0 : size(bytes),
                        age == null ? Duration.ZERO : age);
            } catch (IllegalArgumentException e) {
                throw CliException.badArguments(e);
            }
        }

        @Override
        protected int run(CairnClient client) {
            return show(client.log(name).retain(retention));
        }
    }

    @Command(name = "info", description = "Shows the positions, size and retention of one log, or of all")
    static final class Info extends Summary {
        @Parameters(arity = "0..1", paramLabel = "NAME", description = "the log; default: all that you may read")
        private @Nullable String name;

        @Override
        protected int run(CairnClient client) {
            if (name != null) {
                return show(client.log(name).info());
            }
            List<Log.Info> logs = client.logs("");
            output(logs.stream().map(LogCommand::json).toList(), table(logs));
            return ExitCode.OK;
        }
    }

    private static Table table(List<Log.Info> logs) {
        Table table = new Table("name", "first", "next", "size", "retention");
        for (Log.Info log : logs) {
            table.row(
                    log.name(),
                    Long.toString(log.first()),
                    Long.toString(log.next()),
                    ByteSize.format(log.bytes()),
                    text(log.retention()));
        }
        return table;
    }

    private static String text(Log.Retention retention) {
        StringJoiner bounds = new StringJoiner(", ").setEmptyValue("everything");
        if (retention.records() > 0) {
            bounds.add(retention.records() + " records");
        }
        if (retention.bytes() > 0) {
            bounds.add(ByteSize.format(retention.bytes()));
        }
        if (!retention.age().isZero()) {
            bounds.add(GoDuration.format(retention.age()));
        }
        return bounds.toString();
    }

    private static Json json(Log.Info log) {
        Log.Retention bounds = log.retention();
        return new Json()
                .put("name", log.name())
                .put("first", log.first())
                .put("next", log.next())
                .put("bytes", log.bytes())
                .put(
                        "retention",
                        new Json()
                                .put("records", bounds.records())
                                .put("bytes", bounds.bytes())
                                .put("age_ms", bounds.age().toMillis()));
    }

    private static long size(String text) {
        try {
            return ByteSize.parse(text);
        } catch (IllegalArgumentException e) {
            throw CliException.badArguments(e);
        }
    }
}
