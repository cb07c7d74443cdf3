package io.cairn.cli.backup;

import io.cairn.cli.command.CliCommand;
import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.command.CommandGroup;
import io.cairn.cli.command.ReplayOptions;
import io.cairn.cli.command.StagingOption;
import io.cairn.cli.text.ConsoleListener;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.client.CairnClient;
import io.cairn.common.ByteSize;
import io.cairn.tools.backup.BackupSaver;
import io.cairn.tools.backup.BackupScheduler;
import io.cairn.tools.restore.BackupVerifier;
import io.cairn.tools.restore.VerifiedBackup;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "backup",
        description = "Manages backups in a directory or in S3-compatible storage",
        subcommands = {
            BackupCommand.Save.class,
            BackupListCommand.class,
            BackupCommand.Verify.class,
            RestoreCommand.class,
            OverdueCommand.class,
            TakeOverCommand.class,
            BackupDeleteCommand.class,
            BackupScheduleCommand.class,
            ScheduleListCommand.class,
            BackupCommand.Unschedule.class
        })
public final class BackupCommand extends CommandGroup {
    static final String TARGET = "directory of backups, or s3://BUCKET/PREFIX";
    static final String SOURCE =
            "a directory of backups or s3://BUCKET/PREFIX (selects the newest backup), a single backup,"
                    + " or a file from 'etcdctl snapshot save'";

    @Command(
            name = "save",
            description = {
                "Saves and verifies a backup of the cluster",
                "",
                "The backup includes every acknowledged write. It is incremental and shares unchanged files"
                        + " with earlier backups in TARGET. To verify the backup, the command opens a temporary copy"
                        + " and compares its hash with the hash that the peer computed. A schedule never deletes"
                        + " this backup.",
                "",
                "Examples:",
                "  cairn backup save /var/backups/cairn",
                "  cairn backup save s3://backups/prod"
            })
    static final class Save extends ClientCommand {
        @Parameters(paramLabel = "TARGET", description = TARGET + ". The directory is created if it does not exist")
        private String target = "";

        @Option(
                names = "--timeout",
                paramLabel = "DURATION",
                description = "timeout for the transfer (default: 1h, plus 1m for each GiB of data)")
        private Duration timeout = BackupSaver.BY_SIZE;

        @Option(
                names = "--allow-stale",
                description =
                        "if no endpoint can confirm that it is up to date, for example after a loss of quorum, back"
                                + " up the most advanced endpoint and mark the backup as stale")
        private boolean allowsStale;

        @Mixin
        private final StagingOption staging = new StagingOption();

        @Override
        protected CairnClient connect() {
            return globals().connectUnattended();
        }

        @Override
        protected int run(CairnClient client) throws IOException {
            SavedBackupText saved;
            try (ConsoleListener listener = new ConsoleListener(console())) {
                saved = new SavedBackupText(
                        new BackupSaver(client, timeout, staging.value(), listener).saveNewest(target, allowsStale));
            }
            output(saved::json, () -> saved.lines().forEach(console()::line));
            return ExitCode.OK;
        }
    }

    @Command(
            name = "unschedule",
            description = {
                "Removes a backup schedule from the cluster's monitoring",
                "",
                "Run this command after you have stopped 'cairn backup schedule' permanently. The cluster"
                        + " then stops reporting that the backups of the schedule are overdue."
            })
    static final class Unschedule extends ClientCommand {
        @Parameters(
                arity = "0..1",
                paramLabel = "NAME",
                description =
                        "name of a schedule, as shown by 'cairn backup schedules', or its backup location (default:"
                                + " all schedules)")
        private @Nullable String target;

        @Override
        protected int run(CairnClient client) {
            if (target == null) {
                client.backups().endSchedules();
            } else {
                String name = target;
                boolean listed = client.backups().schedules().stream().anyMatch(schedule -> schedule.isNamed(name));
                client.backups()
                        .recordSchedule(
                                listed ? name : BackupScheduler.identity(name), Optional.empty(), Duration.ZERO, false);
            }
            return ExitCode.OK;
        }
    }

    @Command(
            name = "verify",
            description = {
                "Verifies the integrity of a backup",
                "",
                "Reads all files of the backup, opens a temporary copy, and compares its hash with the hash"
                        + " that the source peer computed. Also replays the archive up to the next backup, and fails if"
                        + " the replay fails.",
                "",
                "Example:",
                "  cairn backup verify s3://backups/prod"
            })
    static final class Verify extends CliCommand {
        @Parameters(paramLabel = "BACKUP", description = SOURCE)
        private String source = "";

        @Mixin
        private final StagingOption staging = new StagingOption();

        @Mixin
        private final ReplayOptions replay = new ReplayOptions();

        @Option(names = "--skip-archive", description = "verify only the backup, without replaying the archive")
        private boolean skipsArchive;

        @Override
        protected int run() throws IOException {
            VerifiedBackup backup;
            try (ConsoleListener listener = new ConsoleListener(console())) {
                BackupVerifier verifier = new BackupVerifier(staging.value(), replay.value(), listener);
                backup = skipsArchive ? verifier.verifyWithoutArchive(source) : verifier.verify(source);
            }
            output(
                    new Json()
                            .put("path", backup.path())
                            .put("revision", backup.revision())
                            .put("hash", backup.hexHash())
                            .put("compared", backup.compared())
                            .put("archive_skipped", skipsArchive)
                            .put("files", backup.files())
                            .put("bytes", backup.bytes())
                            .put("verified", backup.time().toString()),
                    backup.path() + " is intact: revision " + backup.revision() + ", " + backup.files() + " files, "
                            + ByteSize.format(backup.bytes()) + ", hash " + backup.hexHash()
                            + (backup.compared()
                                    ? " as on the peer"
                                    : " (a snapshot file does not record the peer's hash)")
                            + (skipsArchive ? "; the archive was not checked" : ""));
            return ExitCode.OK;
        }
    }
}
