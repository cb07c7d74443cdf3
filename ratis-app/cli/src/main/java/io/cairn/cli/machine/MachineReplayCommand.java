package io.cairn.cli.machine;

import io.cairn.cli.command.CliCommand;
import io.cairn.cli.command.OfflineOptions;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ConsoleListener;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.tools.restore.ArchivedHistory;
import io.cairn.tools.restore.ArchivedStep;
import io.cairn.tools.restore.ReplayMachine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "replay",
        description = {
            "Tries new code on the commands in a continuous backup",
            "",
            "Runs each archived command and timer with the code that the cluster ran and with the new code, on the same"
                    + " state, and prints the first one whose result or writes differ. Exits with 1 if there is one."
                    + " The new code sees the recorded user, time and version.",
            "",
            "Example:",
            "  cairn machine replay --offline=backups --run-code --state-machine=Bank.java"
        })
final class MachineReplayCommand extends CliCommand {
    @Mixin
    private final OfflineOptions offline = new OfflineOptions();

    @Mixin
    private final HistoryOptions history = new HistoryOptions();

    @Option(names = "--state-machine", required = true, paramLabel = "FILE", description = "the new code")
    private Path next = Path.of("");

    @Option(
            names = "--run-code",
            description = "compare with the code that is stored in the backup, and allow it to run")
    private boolean runsCode;

    @Option(
            names = "--recorded-with",
            paramLabel = "FILE",
            description =
                    "compare with this local copy of the code that the cluster ran, as for an embedded state machine")
    private @Nullable Path recorded;

    @Option(
            names = "--limit",
            paramLabel = "N",
            description = "stop after this many Raft log entries that differ (default: 1)")
    private int limit = 1;

    private int differences;

    @Override
    protected void check() {
        rejectTableFormat();
        if (!offline.isGiven() || limit < 1) {
            throw CliException.badArguments("give --offline=BACKUP, and a --limit of at least 1");
        }
        if (!runsCode && recorded == null) {
            throw CliException.badArguments("the archive has no results, so the code that the cluster ran must run too;"
                    + " add --run-code for the code in the backup, or --recorded-with=FILE");
        }
    }

    @Override
    protected int run() throws IOException {
        long equal;
        try (ConsoleListener listener = new ConsoleListener(console())) {
            ReplayMachine before = new ReplayMachine(Optional.ofNullable(recorded), runsCode);
            equal = history.of(offline.source(null, before, listener)).compare(next, difference -> {
                listener.clearProgress();
                print(difference);
                return ++differences < limit;
            });
        }
        if (equal == 0 && differences == 0) {
            throw new CliException("nothing was compared, because the archive has no calls of the state machine there");
        }
        console()
                .error("Commands and timers with the same effect: " + equal
                        + (differences == 0 ? ". None differs" : ""));
        return differences == 0 ? ExitCode.OK : ExitCode.ERROR;
    }

    private void print(ArchivedHistory.Difference difference) {
        ArchivedStep before = difference.recorded();
        ArchivedStep after = difference.replayed();
        output(
                () -> StepText.json(difference.recorded()).put("replayed", StepText.withEffect(new Json(), after)),
                () -> {
                    console().line(StepText.heading(difference.recorded()));
                    console().line("In the cluster:");
                    StepText.printEffect(console(), before);
                    console().line("With the new code:");
                    StepText.printEffect(console(), after);
                    if (before.result().equals(after.result())
                            && before.writes().equals(after.writes())) {
                        console()
                                .line(
                                        "They differ in the headers or tags of a record, a delayed append or a redaction.");
                    }
                });
        console().deliver();
    }
}
