package io.cairn.cli.machine;

import io.cairn.cli.command.CliCommand;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.cli.text.Table;
import io.cairn.client.CairnClient;
import io.cairn.tools.commands.CommandLog;
import io.cairn.tools.commands.LoggedCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
        name = "commands",
        description = {
            "Lists the most recent commands in the Raft log",
            "",
            "Shows the index, time and user of each command, including commands that were rejected or"
                    + " sent twice. Passwords and password hashes are never printed."
        })
public final class CommandsCommand extends CliCommand {
    @Option(names = "--limit", paramLabel = "N", description = "maximum number of commands to list (default: 20)")
    private int limit = 20;

    @Option(
            names = "--data-dir",
            paramLabel = "DIR",
            description = "read the data directory of a stopped peer instead of querying the cluster. Its last commands"
                    + " may not be committed")
    private @Nullable Path dataDir;

    @Override
    protected int run() throws IOException {
        List<String> corruptions = new ArrayList<>();
        Table table = new Table("index", "time", "user", "command");
        List<Json> json = new ArrayList<>();
        for (LoggedCommand command : read(corruptions::add)) {
            table.row(command.index(), command.time(), command.user().isEmpty() ? "-" : command.user(), command.text());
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
            return CommandLog.ofDirectory(dataDir, limit, onCorruption);
        }
        try (CairnClient client = globals().connect()) {
            return CommandLog.ofCluster(client, limit, globals().commandTimeout());
        }
    }
}
