package io.cairn.cli.backup;

import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Opens a user-supplied backup location: a local path or {@code s3://bucket/prefix}. */
final class BackupStaging {
    private static final String CACHE_VARIABLE = "XDG_CACHE_HOME";

    @Option(
            names = "--staging",
            paramLabel = "DIR",
            description = "for s3://: where backups are verified before they are uploaded, and fetched to. Keeps the"
                    + " last, and needs room for two; default: $XDG_CACHE_HOME/cairn or ~/.cache/cairn")
    private @Nullable Path staging;

    private Path folder() {
        String cache = System.getenv(CACHE_VARIABLE);
        return staging != null
                ? staging
                : cache != null && !cache.isBlank()
                        ? Path.of(cache, "cairn")
                        : Path.of(System.getProperty("user.home", ""), ".cache", "cairn");
    }

    BackupTarget open(String target) throws IOException {
        return S3Address.is(target) ? BucketTarget.open(address(target), folder()) : new FolderTarget(Path.of(target));
    }

    static S3Address address(String target) {
        try {
            return S3Address.parse(target);
        } catch (IllegalArgumentException e) {
            throw new CliException(ExitCode.BAD_ARGS, String.valueOf(e.getMessage()));
        }
    }

    /** Calls the function with the backup's local path, downloading it first if needed. */
    <T> T local(String source, Function<RestoreSource, T> work) {
        try {
            return S3Address.is(source) ? fetched(source, work) : work.apply(RestoreSource.local(Path.of(source)));
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private <T> T fetched(String source, Function<RestoreSource, T> work) throws IOException {
        S3Address address = address(source);
        try (BucketBackups store = BucketBackups.open(address);
                StagingFolder fetched = StagingFolder.toFetch(folder(), address)) {
            try {
                return work.apply(RestoreSource.fetch(store, address, fetched.path()));
            } finally {
                fetched.clear();
            }
        }
    }

    /** A one-line error: the message, plus the exception type if the message alone gives no reason. */
    static CliException failure(IOException e) {
        boolean tells = e.getMessage() != null && (!(e instanceof FileSystemException f) || f.getReason() != null);
        return new CliException(ExitCode.ERROR, tells ? Objects.requireNonNull(e.getMessage()) : e.toString());
    }

    /** A path in the staging folder means nothing to the user, who named the store. */
    static String named(String source, Map<String, String> proof) {
        String path = proof.getOrDefault("path", "");
        return S3Address.is(source)
                ? address(source) + String.valueOf(Path.of(path).getFileName())
                : path;
    }
}
