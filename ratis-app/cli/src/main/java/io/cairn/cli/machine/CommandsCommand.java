package io.cairn.cli.machine;

import io.cairn.cli.command.CliCommand;
import io.cairn.cli.command.OfflineOptions;
import io.cairn.cli.command.ReplayOptions;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ConsoleListener;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.Printable;
import io.cairn.cli.text.Table;
import io.cairn.client.CairnClient;
import io.cairn.common.Bytes;
import io.cairn.tools.commands.CommandLog;
import io.cairn.tools.commands.LoggedCommand;
import io.cairn.tools.restore.ArchivedStep;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "commands",
        description = {
            "Lists the most recent commands in the Raft log, or the history in a backup",
            "",
            "Shows the index, time and user of each command, including commands that were rejected or"
                    + " sent twice. Passwords and password hashes are never printed.",
            "",
            "With --offline, replays the archive of a continuous backup, and prints each command and timer with its outcome"
                    + " and its writes, oldest first. The JSON output then has one object per line.",
            "",
            "Example:",
            "  cairn commands --offline=backups --run-code --touching=account/ana"
        })
public final class CommandsCommand extends CliCommand {
    private static final int RECENT = 20;

    /** The width of a command in a table, which is enough for the JSON of a typical one. */
    private static final int CHARACTERS_SHOWN = 400;

    @Mixin
    private final OfflineOptions offline = new OfflineOptions();

    @Mixin
    private final ReplayOptions replay = new ReplayOptions();

    @Mixin
    private final HistoryOptions history = new HistoryOptions();

    @Option(
            names = "--touching",
            paramLabel = "KEY",
            description =
                    "with --offline, list only what has written this key of the state machine, shared key, log or timer."
                            + " \\xHH stands for a byte, as in the output")
    private @Nullable String touching;

    private long listed;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "maximum number of commands to list (default: the last 20, or with --offline all)")
    private @Nullable Integer limit;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "read the data directory of a stopped peer instead of querying the cluster. Its last commands"
                    + " may not be committed")
    private @Nullable Path dataDir;

    @Override
    protected void check() {
        offline.check(null, replay.value());
        if (offline.isGiven()) {
            rejectTableFormat();
        }
        if (offline.isGiven() ? dataDir != null : touching != null || history.isGiven()) {
            throw CliException.badArguments(
                    "--touching, --from-index and --to-index need --offline, which cannot be combined with --data-dir");
        }
        if (offline.isGiven() && limit != null && limit < 1) {
            throw CliException.badArguments("--limit must be at least 1");
        }
    }

    @Override
    protected int run() throws IOException {
        return offline.isGiven() ? listHistory() : listRecent();
    }

    private int listHistory() throws IOException {
        Bytes key = touching == null ? null : Bytes.unsafeWrap(Printable.parse(touching));
        try (ConsoleListener listener = new ConsoleListener(console())) {
            history.of(offline.source(null, replay.value(), listener)).steps(step -> {
                if (key == null
                        || step.writes().stream().anyMatch(write -> write.key().equals(key))) {
                    listener.clearProgress();
                    print(step);
                }
                return limit == null || listed < limit;
            });
        }
        if (listed == 0) {
            console()
                    .error(
                            touching == null
                                    ? "The archive has no commands there"
                                    : "Nothing in the archive has written " + touching);
        }
        return ExitCode.OK;
    }

    private void print(ArchivedStep step) {
        output(() -> StepText.json(step), () -> {
            console().line(StepText.heading(step));
            StepText.printEffect(console(), step);
        });
        listed++;
        console().deliver();
    }

    private static String abbreviated(String text) {
        return text.length() > CHARACTERS_SHOWN
                ? text.substring(0, CHARACTERS_SHOWN) + "... (-w json has all of it)"
                : text;
    }

    private int listRecent() throws IOException {
        List<String> corruptions = new ArrayList<>();
        Table table = new Table("index", "time", "user", "command");
        List<Json> json = new ArrayList<>();
        for (LoggedCommand command : read(corruptions::add)) {
            table.row(
                    command.index(),
                    command.time(),
                    command.user().isEmpty() ? "-" : command.user(),
                    abbreviated(command.text()));
            json.add(new Json()
                    .put("index", command.index())
                    .put("time", command.time())
                    .put("user", command.user())
                    .put("command", command.text()));
        }
        output(json, table);
        if (!corruptions.isEmpty()) {
            throw new CliException(corruptions.get(0));
        }
        return ExitCode.OK;
    }

    private List<LoggedCommand> read(Consumer<String> onCorruption) throws IOException {
        if (dataDir != null) {
            return CommandLog.ofDirectory(dataDir, Objects.requireNonNullElse(limit, RECENT), onCorruption);
        }
        try (CairnClient client = globals().connect()) {
            return CommandLog.ofCluster(
                    client, Objects.requireNonNullElse(limit, RECENT), globals().commandTimeout());
        }
    }
}
