package io.cairn.cli.command;

import io.cairn.cli.text.CliException;
import io.cairn.tools.PointInTime;
import io.cairn.tools.ToolListener;
import io.cairn.tools.restore.OfflineSource;
import io.cairn.tools.restore.ReplayMachine;
import io.cairn.tools.restore.RestoreOptions;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options with which a command reads files instead of a cluster. */
public final class OfflineOptions {
    /** The help text of a command's option {@code --at}. */
    public static final String AT =
            "with --offline, read a continuous backup at this point: " + PointInTime.FORMS_OF_BACKUPS;

    @Option(
            names = "--offline",
            paramLabel = "PATH",
            description =
                    "read a snapshot, a stopped peer's data directory, a backup, or a location of backups with its"
                            + " archive, which may be s3://BUCKET/PREFIX. Nothing is changed there")
    private @Nullable String path;

    @Option(
            names = "--skip-hash-check",
            description = "with --offline, accept a replay whose result differs from the cluster's")
    private boolean skipsCheck;

    @Mixin
    private final StagingOption staging = new StagingOption();

    public boolean isGiven() {
        return path != null;
    }

    /** @throws CliException if the other options are given without {@code --offline} */
    public void check(@Nullable PointInTime at, ReplayMachine machine) {
        if (path == null && (at != null || skipsCheck || !machine.equals(ReplayMachine.NONE))) {
            throw CliException.badArguments("--at, --run-code, --state-machine and --skip-hash-check need --offline");
        }
    }

    /** Call only if {@link #isGiven}. */
    public OfflineSource source(@Nullable PointInTime at, ReplayMachine machine, ToolListener listener) {
        return new OfflineSource(
                Objects.requireNonNull(path),
                new RestoreOptions(Optional.ofNullable(at), machine, !skipsCheck),
                staging.value(),
                listener);
    }
}
