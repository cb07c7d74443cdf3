package io.cairn.cli.command;

import io.cairn.tools.restore.Staging;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The {@code --staging} option of the commands that can read from or write to an S3 bucket. */
public final class StagingOption {
    @Option(
            names = "--staging",
            paramLabel = "DIR",
            description = "local directory for downloads from S3 and for verifying uploads and read-only backups."
                    + " It keeps the last backup and needs space for two backups (default: "
                    + Staging.DEFAULT_DIRECTORY + ")")
    private @Nullable Path directory;

    public Staging value() {
        return directory == null ? Staging.inCache() : new Staging(directory);
    }
}
