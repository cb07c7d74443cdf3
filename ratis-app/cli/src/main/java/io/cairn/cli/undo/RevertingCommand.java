package io.cairn.cli.undo;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.text.ExitCode;
import io.cairn.client.CairnClient;
import io.cairn.tools.restore.ReplayMachine;
import io.cairn.tools.restore.Staging;
import io.cairn.tools.undo.Changes;
import io.cairn.tools.undo.PrefixHistory;
import io.cairn.tools.undo.Revert;
import io.cairn.tools.undo.RevertTotals;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** A command that undoes changes to keys. */
abstract class RevertingCommand extends ClientCommand {
    @Option(names = "--plan", description = "dry run: print the changes without making them")
    private boolean dryRun;

    @Option(
            names = "--staging",
            paramLabel = "DIR",
            description = "local directory that stores the old values until they are written back (default: "
                    + Staging.DEFAULT_DIRECTORY + ")")
    private @Nullable Path staging;

    abstract String prefix();

    abstract Changes changes();

    ReplayMachine machine() {
        return ReplayMachine.NONE;
    }

    @Override
    protected final void check() {
        rejectTableFormat();
        changes();
    }

    @Override
    protected final int run(CairnClient client) throws IOException, InterruptedException {
        UndoPrinter printer = new UndoPrinter(console(), wantsJson(), dryRun);
        Revert revert = new Revert(
                new PrefixHistory(client, prefix(), printer),
                changes(),
                staging == null ? Staging.inCache() : new Staging(staging),
                machine());
        RevertTotals totals = dryRun ? revert.dryRun() : revert.run();
        printer.printTotals(totals);
        return totals.keptAny() && !dryRun ? ExitCode.KEYS_KEPT : ExitCode.OK;
    }
}
