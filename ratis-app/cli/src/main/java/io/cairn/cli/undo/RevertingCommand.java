package io.cairn.cli.undo;

import io.cairn.cli.backup.BackupStaging;
import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.ProgressLine;
import io.cairn.client.CairnClient;
import io.cairn.client.DeleteOptions;
import io.cairn.client.Header;
import io.cairn.client.Op;
import io.cairn.client.Txn;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** A command that takes changes back: it saves all differences, and only then begins to write. */
abstract class RevertingCommand extends ComparingCommand {
    /** After this long, the same arguments probably mean a new mistake. */
    private static final Duration PLAN_AGE_MAX = Duration.ofDays(1);

    @Option(names = "--plan", description = "only show what would be done")
    private boolean dryRun;

    @Option(
            names = "--staging",
            paramLabel = "DIR",
            description = "local directory for the old values, until they are written; default: "
                    + BackupStaging.DEFAULT_DIRECTORY)
    private @Nullable Path staging;

    /** The arguments that decide the differences, apart from the prefix, in a form that keeps its meaning over time. */
    abstract String arguments();

    /** Whether to revert keys that {@link KeyDiff#changedTwice}. */
    abstract boolean force();

    /** Finds the differences to take back. */
    abstract void compare(CairnClient client, Header present, ProgressLine progress, KeyDiff.Sink sink)
            throws IOException, InterruptedException;

    final boolean isDryRun() {
        return dryRun;
    }

    final BackupStaging staging() {
        return new BackupStaging(staging);
    }

    @Override
    protected void check() {
        rejectTableFormat();
    }

    @Override
    protected final int run(CairnClient client) throws IOException, InterruptedException {
        Header present = present(client);
        SavedPlan plan = SavedPlan.of(staging().directory(), present.clusterId() + " " + arguments() + " " + prefix());
        ProgressLine progress = newProgressLine();
        RevertReport report = new RevertReport(console(), progress, wantsJson(), dryRun);
        Reverter reverter = new Reverter(client.kv(), retry(), report, force(), dryRun);
        KeyDiff.Source differences = sink -> compare(client, present, progress, sink);
        if (dryRun) {
            reverter.revert(isUnfinished(plan) ? plan::sendTo : differences);
        } else {
            checkWritePermission(client);
            SavedPlan.createDirectory(staging().directory());
            if (!isUnfinished(plan)) {
                save(plan, differences);
            }
            apply(plan, reverter);
        }
        report.printTotals();
        return report.keptAny() && !dryRun ? ExitCode.KEYS_KEPT : ExitCode.OK;
    }

    private boolean isUnfinished(SavedPlan plan) throws IOException {
        if (!plan.exists()) {
            return false;
        }
        if (plan.saved().isBefore(Instant.now().minus(PLAN_AGE_MAX))) {
            throw new CliException("the same command was interrupted at " + plan.saved() + ". To start over, delete "
                    + plan.file() + "; to continue it, touch that file");
        }
        console().error("continuing the unfinished run of " + plan.saved() + "; to start over, delete " + plan.file());
        return true;
    }

    /** A denial must not come halfway. Servers check both branches, and without conditions this one never runs. */
    private void checkWritePermission(CairnClient client) {
        permitted("write", () -> client.kv().commit(Txn.when().otherwise(Op.delete(range(), DeleteOptions.DEFAULTS))));
    }

    private static void save(SavedPlan plan, KeyDiff.Source differences) throws IOException, InterruptedException {
        try {
            plan.save(differences);
        } catch (CliException e) {
            throw new CliException(e.exitCode(), e.getMessage() + "; nothing was written");
        }
    }

    private void apply(SavedPlan plan, Reverter reverter) throws IOException, InterruptedException {
        console().error("writing; if this is interrupted, run it again with " + arguments());
        console().flush();
        reverter.revert(plan::sendTo);
        plan.delete();
    }
}
