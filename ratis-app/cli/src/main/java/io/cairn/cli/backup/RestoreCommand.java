package io.cairn.cli.backup;

import io.cairn.cli.command.CliCommand;
import io.cairn.cli.command.ReplayOptions;
import io.cairn.cli.command.StagingOption;
import io.cairn.cli.text.ConsoleListener;
import io.cairn.cli.text.ExitCode;
import io.cairn.cli.text.Json;
import io.cairn.tools.PointInTime;
import io.cairn.tools.restore.NewCluster;
import io.cairn.tools.restore.RestoreOptions;
import io.cairn.tools.restore.Restorer;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "restore",
        description = {
            "Restores a backup into the data directories of a new cluster",
            "",
            "If BACKUP is a directory of backups or an S3 location, restores the latest state in it,"
                    + " including the archive. If BACKUP is a single backup, restores exactly that backup. Use --at"
                    + " for point-in-time recovery.",
            "",
            "Use --name and --data-dir to create the data directory of one member, or --all to create the"
                    + " data directories of all members.",
            "",
            "Example:",
            "  cairn backup restore s3://backups/prod --at=14:05 --all=data \\",
            "    --initial-cluster=n1=http://10.0.0.1:2380"
        })
final class RestoreCommand extends CliCommand {
    @Parameters(paramLabel = "BACKUP", description = BackupCommand.SOURCE)
    private String source = "";

    @Option(
            names = "--at",
            paramLabel = "POINT",
            description = "point in time to restore, within a range that 'cairn backup list' shows. Accepts "
                    + PointInTime.FORMS_OF_BACKUPS)
    private @Nullable PointInTime at;

    @Mixin
    private final StagingOption staging = new StagingOption();

    @Mixin
    private final NewClusterOptions cluster = new NewClusterOptions();

    @Mixin
    private final ReplayOptions replay = new ReplayOptions();

    @Option(
            names = "--skip-hash-check",
            description = "accept a file without a trailing SHA-256 checksum, such as member/snap/db of a stopped etcd,"
                    + " and accept a replay whose result differs from the source peer's")
    private boolean skipHashCheck;

    @Override
    protected int run() throws IOException {
        NewCluster newCluster = cluster.value();
        if (at instanceof PointInTime.Time time && time.assumedZone().isPresent()) {
            console().error("--at is " + time.describe());
        }
        RestoreOptions options = new RestoreOptions(Optional.ofNullable(at), replay.value(), !skipHashCheck);
        Restorer.Result result;
        try (ConsoleListener listener = new ConsoleListener(console(), wantsJson() ? line -> {} : console()::line)) {
            result = new Restorer(staging.value(), listener).restore(source, newCluster, options);
        }
        List<Json> json = NewClusterOptions.json(result.members());
        result.replayedTo().ifPresent(time -> json.forEach(member -> member.put("source_time", time.toString())));
        output(json, NewClusterOptions.table(result.members()));
        return ExitCode.OK;
    }
}
