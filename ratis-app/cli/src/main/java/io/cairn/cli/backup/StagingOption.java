package io.cairn.cli.backup;

import io.cairn.tools.restore.Staging;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option of the commands that may read from or write to a bucket. */
final class StagingOption {
    @Option(
            names = "--staging",
            paramLabel = "DIR",
            description =
                    "for s3://: local directory for verifying uploads and for downloads. Keeps the last backup and"
                            + " needs space for two; default: " + Staging.DEFAULT_DIRECTORY)
    private @Nullable Path directory;

    Staging value() {
        return directory == null ? Staging.inCache() : new Staging(directory);
    }
}
