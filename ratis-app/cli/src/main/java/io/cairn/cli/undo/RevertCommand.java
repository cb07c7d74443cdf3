package io.cairn.cli.undo;

import io.cairn.cli.command.ReplayOptions;
import io.cairn.tools.PointInTime;
import io.cairn.tools.restore.ReplayMachine;
import io.cairn.tools.undo.Changes;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "revert",
        description = {
            "Makes the keys under a prefix what they were at a moment",
            "Keeps and reports keys that have changed more than once since, or after --until, and keys with leases.",
            "A MOMENT is " + PointInTime.FORMS + ". With --from, --to may also be LOG@POSITION."
        })
public final class RevertCommand extends RevertingCommand {
    @Option(names = "--prefix", paramLabel = "PREFIX", required = true, description = "empty for all keys")
    private String prefix = "";

    @Option(
            names = "--to",
            paramLabel = "MOMENT",
            description = "the state to go back to; with --from, by default the backup's")
    private @Nullable PointInTime to;

    @Option(
            names = "--until",
            paramLabel = "MOMENT",
            description = "take back only the changes up to here, such as the end of the mistake; default: now")
    private @Nullable PointInTime until;

    @Option(
            names = "--from",
            paramLabel = "BACKUP",
            description = "read the old state from this backup or snapshot file; of a directory or s3://BUCKET/PREFIX,"
                    + " from the first backup after --to or from the archive, or without --to from the newest backup")
    private @Nullable String from;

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
        return new Changes.Since(Optional.ofNullable(to), Optional.ofNullable(until), Optional.ofNullable(from), force);
    }
}
