package io.cairn.cli.backup;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.command.ClientCommand;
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
            "Saves verified backups periodically and deletes old ones",
            "Runs until it is stopped, and retries after failures. Deletes a backup only once a newer one exists.",
            "Every peer reports the age of the last good backup: see cairn doctor and the metric"
                    + " cairn_backup_age_seconds."
        })
final class BackupScheduleCommand extends ClientCommand {
    @Parameters(
            paramLabel = "TARGET",
            description = BackupCommand.TARGET + "; only backups of this cluster are deleted there")
    private String target = "";

    @Option(
            names = "--name",
            paramLabel = "NAME",
            description =
                    "what doctor and `backup schedules` call this schedule; needed if two machines save to the same"
                            + " path; default: TARGET")
    private @Nullable String name;

    @Option(names = "--every", paramLabel = "DURATION", description = "backup interval; default: 6h")
    private Duration every = Duration.ofHours(6);

    @Option(
            names = "--keep-hourly",
            paramLabel = "N",
            description = "keep the last backup of each of the last N hours that have one; default: 24")
    private int hourly = 24;

    @Option(names = "--keep-daily", paramLabel = "N", description = "likewise for days; default: 7")
    private int daily = 7;

    @Option(names = "--keep-weekly", paramLabel = "N", description = "likewise for weeks; default: 4")
    private int weekly = 4;

    @Option(
            names = "--once",
            description =
                    "save a backup if one is due, then exit; for a cron job that runs at least as often as --every")
    private boolean once;

    @Option(
            names = "--continuous",
            description =
                    "also archive the Raft log every 2s, so that any moment since the oldest backup can be restored")
    private boolean continuous;

    @Option(names = "--timeout", paramLabel = "DURATION", description = "timeout for each transfer; default: 1h")
    private Duration timeout = Duration.ofHours(1);

    @Mixin
    private final StagingOption staging = new StagingOption();

    @Override
    protected void check() {
        schedule();
        if (once && continuous) {
            throw badArguments("--continuous runs until it is stopped, so it cannot go with --once");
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
        // With JSON, standard output has nothing but the backups that were made.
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
