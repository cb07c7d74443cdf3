package io.cairn.cli.undo;

import io.cairn.cli.command.ClusterIds;
import io.cairn.cli.command.ReplayOptions;
import io.cairn.tools.PointInTime;
import io.cairn.tools.restore.ReplayMachine;
import io.cairn.tools.undo.Changes;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "revert",
        description = {
            "Reverts the keys under a prefix to an earlier point in time",
            "",
            "The command skips and reports keys that have a lease, keys that have changed more than once"
                    + " since --to, and keys that have changed after --until.",
            "",
            "Accepted values for POINT: " + PointInTime.FORMS + ". With --from, --to also accepts" + " LOG@POSITION.",
            "",
            "Examples:",
            "  cairn revert --prefix=/app/ --to=14:05 --plan",
            "  cairn revert --prefix=/app/ --to=4700 --from=s3://backups/prod"
        })
public final class RevertCommand extends RevertingCommand {
    @Option(
            names = "--prefix",
            paramLabel = "PREFIX",
            required = true,
            description = "prefix of the keys to revert, or an empty string for all keys (required)")
    private String prefix = "";

    @Option(
            names = "--to",
            paramLabel = "POINT",
            description = "point in time to revert to (default with --from: the state of the backup)")
    private @Nullable PointInTime to;

    @Option(
            names = "--until",
            paramLabel = "POINT",
            description = "revert only the changes up to this point in time, such as the end of an incident (default:"
                    + " now)")
    private @Nullable PointInTime until;

    @Option(
            names = "--from",
            paramLabel = "BACKUP",
            description = "read the old values from this backup or snapshot file. For a directory of backups or"
                    + " s3://BUCKET/PREFIX, read them from the first backup after --to or from the archive. Without"
                    + " --to, read them from the newest backup")
    private @Nullable String from;

    @Option(
            names = "--from-cluster",
            paramLabel = "ID",
            description =
                    "accept a backup of the cluster with this ID, or a snapshot file of another cluster if ID is 0"
                            + " (default: only data of this cluster or of a known ancestor)")
    private @Nullable String fromCluster;

    @Option(names = "--force", description = "also revert keys that have changed more than once")
    private boolean force;

    @Mixin
    private final ReplayOptions replay = new ReplayOptions();

    @Override
    ReplayMachine machine() {
        return replay.value();
    }

    @Override
    String prefix() {
        return prefix;
    }

    @Override
    Changes changes() {
        OptionalLong cluster = fromCluster == null
                ? OptionalLong.empty()
                : OptionalLong.of(ClusterIds.parse("--from-cluster", fromCluster));
        return new Changes.Since(
                Optional.ofNullable(to), Optional.ofNullable(until), Optional.ofNullable(from), cluster, force);
    }
}
