package io.cairn.cli.backup;

import io.cairn.cli.command.CliCommand;
import io.cairn.cli.command.ClientCommand;
import io.cairn.cli.command.CommandGroup;
import io.cairn.cli.command.Peers;
import io.cairn.cli.command.StoreProcess;
import io.cairn.cli.command.StoreReport;
import io.cairn.cli.text.ByteSize;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.client.CairnClient;
import io.cairn.common.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "backup",
        description = "Manages backups in a directory or an S3-compatible store",
        subcommands = {
            BackupCommand.Save.class,
            BackupListCommand.class,
            BackupCommand.Verify.class,
            RestoreCommand.class,
            BackupDeleteCommand.class,
            BackupScheduleCommand.class,
            BackupCommand.Unschedule.class
        })
public final class BackupCommand extends CommandGroup {
    static final String TARGET = "directory of backups, or s3://BUCKET/PREFIX";
    static final String SOURCE = "s3://BUCKET/PREFIX or a directory of backups (selects the newest), a single"
            + " backup, or a file from etcdctl snapshot save";

    @Command(
            name = "save",
            description = {
                "Saves the state of the connected peer as a verified backup",
                "Shares unchanged files with earlier backups in TARGET. Verifies the backup by opening a scratch"
                        + " copy and comparing its hash with the peer's."
            })
    static final class Save extends ClientCommand {
        @Parameters(paramLabel = "TARGET", description = TARGET + "; a missing directory is created")
        private String target = "";

        @Option(names = "--timeout", paramLabel = "DURATION", description = "timeout for the transfer; default: 1h")
        private Duration timeout = Duration.ofHours(1);

        @Mixin
        private final BackupStaging staging = new BackupStaging();

        @Override
        protected CairnClient connect() {
            return globals().connectUnattended();
        }

        @Override
        protected int run(CairnClient client) throws IOException {
            try (BackupTarget opened = staging.open(target)) {
                // Fail early if the target is unusable.
                opened.store().list();
                BackupSaver.Result result =
                        new BackupSaver(client, console(), timeout).save(Peers.connected(client), opened);
                // It may have repaired files of backups that are recorded as corrupt.
                Scrub.recordIntact(opened.store(), result.name());
                output(result::json, () -> result.describe(console()::line));
                return ExitCode.OK;
            }
        }
    }

    @Command(
            name = "unschedule",
            description = "Records that backups are no longer scheduled, which stops alerts about their age")
    static final class Unschedule extends ClientCommand {
        @Override
        protected int run(CairnClient client) {
            client.backups().recordSchedule(Optional.empty(), Duration.ZERO);
            return ExitCode.OK;
        }
    }

    @Command(
            name = "verify",
            description = {
                "Verifies a backup",
                "Reads all files, opens a scratch copy and compares its hash with that of the source peer.",
                "Also reads the shipped log up to the next backup."
            })
    static final class Verify extends CliCommand {
        @Parameters(paramLabel = "BACKUP", description = SOURCE)
        private String source = "";

        @Mixin
        private final BackupStaging staging = new BackupStaging();

        @Override
        protected int run() throws IOException {
            StoreReport report = staging.local(source, found -> StoreProcess.verify(console(), found.path()));
            String path = BackupStaging.named(source, report);
            BackupStaging.recordIntact(source, Path.of(report.text("path")));
            verifyLog(Path.of(report.text("path")));
            boolean compared = report.flag("compared");
            output(
                    new Json()
                            .put("path", path)
                            .put("revision", report.number("revision"))
                            .put("hash", report.text("hash"))
                            .put("compared", compared)
                            .put("files", report.number("files"))
                            .put("bytes", report.number("bytes"))
                            .put("verified", report.time("verified")),
                    path + " is intact: revision " + report.text("revision") + ", "
                            + report.text("files") + " files, "
                            + ByteSize.format(report.number("bytes")) + ", hash "
                            + report.text("hash")
                            + (compared ? " as on the peer" : " (a snapshot file does not record the peer's hash)"));
            return ExitCode.OK;
        }

        /** @param backup where it was verified */
        private void verifyLog(Path backup) throws IOException {
            Path root = DurableFiles.parent(backup.toAbsolutePath().normalize());
            if (!S3Address.is(source) && !Files.isDirectory(root.resolve(LogFolder.ROOT))) {
                return;
            }
            List<String> problems = new ArrayList<>();
            try (BackupStore store = BackupStore.open(S3Address.is(source) ? source : root.toString())) {
                List<StoredBackup> all = store.list();
                Optional<StoredBackup> verified = BackupStore.named(all, DirectoryBackups.name(backup));
                Optional<Long> clusterId = verified.flatMap(StoredBackup::clusterId);
                if (clusterId.isPresent()) {
                    long next = new BackupInventory(source, clusterId.get(), all)
                            .indexAfter(verified.get())
                            .orElse(Long.MAX_VALUE);
                    store.log(clusterId.get()).verify(verified.get().index(), next, () -> false, problems::add);
                }
            }
            if (!problems.isEmpty()) {
                throw new IOException(problems.get(0)
                        + "; the backup itself is intact. `cairn backup list` shows what can" + " still be restored");
            }
        }
    }
}
