package io.cairn.cli.backup;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.command.StagingOption;
import io.cairn.cli.text.ConsoleListener;
import io.cairn.cli.text.ExitCode;
import io.cairn.client.CairnClient;
import io.cairn.tools.backup.BackupSaver;
import io.cairn.tools.backup.BackupSchedule;
import io.cairn.tools.backup.BackupScheduler;
import io.cairn.tools.backup.RetentionRule;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "schedule",
        description = {
            "Saves backups periodically and deletes old backups",
            "",
            "Runs until it is stopped, and retries after failures. Each backup is verified, and a backup"
                    + " is deleted only after a newer backup exists.",
            "",
            "Every peer reports the age of the last successful backup in 'cairn doctor' and in the metric"
                    + " cairn_backup_age_seconds.",
            "",
            "Example:",
            "  cairn backup schedule s3://backups/prod --every=6h --continuous"
        })
final class BackupScheduleCommand extends ClientCommand {
    @Parameters(
            paramLabel = "TARGET",
            description = BackupCommand.TARGET + ". Manual backups and backups of other clusters are never deleted")
    private String target = "";

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description =
                    "name of this schedule in 'cairn doctor' and 'cairn backup schedules' (default: TARGET, with the host if two hosts have that path)")
    private @Nullable String name;

    @Option(names = "--every", paramLabel = "DURATION", description = "backup interval (default: 6h)")
    private Duration every = Duration.ofHours(6);

    @Option(
            names = "--keep-hourly",
            paramLabel = "N",
            description = "number of hourly backups to keep. The last backup of each hour counts, and hours without a"
                    + " backup are skipped (default: 24)")
    private int hourly = 24;

    @Option(names = "--keep-daily", paramLabel = "N", description = "number of daily backups to keep (default: 7)")
    private int daily = 7;

    @Option(names = "--keep-weekly", paramLabel = "N", description = "number of weekly backups to keep (default: 4)")
    private int weekly = 4;

    @Option(
            names = "--once",
            description = "save a backup if one is due, then exit. Use this in a cron job that runs at least as often"
                    + " as --every")
    private boolean once;

    @Option(
            names = "--continuous",
            description = "also archive the Raft log every 2s, which enables point-in-time recovery back to the oldest"
                    + " backup")
    private boolean continuous;

    @Option(
            names = "--timeout",
            paramLabel = "DURATION",
            description = "timeout for each transfer (default: 1h, plus 1m for each GiB of data)")
    private Duration timeout = BackupSaver.BY_SIZE;

    @Mixin
    private final StagingOption staging = new StagingOption();

    @Override
    protected void check() {
        schedule();
        if (once && continuous) {
            throw badArguments("--continuous cannot be combined with --once, because it runs until it is stopped");
        }
    }

    private BackupSchedule schedule() {
        try {
            return new BackupSchedule(every, new RetentionRule(hourly, daily, weekly));
        } catch (IllegalArgumentException e) {
            throw badArguments(e);
        }
    }

    @Override
    protected CairnClient connect() {
        return globals().connectUnattended();
    }

    @Override
    protected int run(CairnClient client) throws IOException, InterruptedException {
        // With JSON output, standard output contains only the saved backups, so messages go to standard error.
        try (ConsoleListener listener =
                new ConsoleListener(console(), wantsJson() ? console()::error : console()::line)) {
            BackupSaver saver = new BackupSaver(client, timeout, staging.value(), listener);
            run(new BackupScheduler(
                    saver,
                    target,
                    name == null ? BackupScheduler.identity(target) : name,
                    schedule(),
                    result -> show(new SavedBackupText(result), listener)));
            return ExitCode.OK;
        }
    }

    private void run(BackupScheduler scheduler) throws IOException, InterruptedException {
        if (continuous) {
            try (CairnClient reader = connect()) {
                scheduler.runContinuously(reader);
            }
        } else if (once) {
            scheduler.runOnce();
        } else {
            scheduler.run();
        }
    }

    private void show(SavedBackupText saved, ConsoleListener listener) {
        if (wantsJson()) {
            print(saved.json());
            console().flush();
        } else {
            saved.lines().forEach(listener::info);
        }
    }
}
