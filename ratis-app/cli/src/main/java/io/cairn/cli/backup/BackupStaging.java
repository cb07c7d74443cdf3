package io.cairn.cli.backup;

import static io.cairn.cli.text.CliException.badArguments;

import io.cairn.cli.command.StoreReport;
import io.cairn.cli.text.CliException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Opens a user-supplied backup location: a local path or {@code s3://bucket/prefix}. */
public final class BackupStaging {
    /** For the help of an option. */
    public static final String DEFAULT_DIRECTORY = "$XDG_CACHE_HOME/cairn or ~/.cache/cairn";

    private static final String CACHE_VARIABLE = "XDG_CACHE_HOME";

    /** How the store's process reports damage. */
    private static final String CORRUPT = "the backup is corrupt";

    @Option(
            names = "--staging",
            paramLabel = "DIR",
            description =
                    "for s3://: local directory for verifying uploads and for downloads. Keeps the last backup and"
                            + " needs space for two; default: " + DEFAULT_DIRECTORY)
    private @Nullable Path staging;

    BackupStaging() {}

    /** For a command with an option of its own; null for the default. */
    public BackupStaging(@Nullable Path staging) {
        this.staging = staging;
    }

    /** May not exist yet. */
    public Path directory() {
        String cache = System.getenv(CACHE_VARIABLE);
        return staging != null
                ? staging
                : cache != null && !cache.isBlank()
                        ? Path.of(cache, "cairn")
                        : Path.of(System.getProperty("user.home", ""), ".cache", "cairn");
    }

    BackupTarget open(String target) throws IOException {
        return S3Address.is(target)
                ? BucketTarget.open(address(target), directory())
                : new DirectoryTarget(Path.of(target));
    }

    static S3Address address(String target) {
        try {
            return S3Address.parse(target);
        } catch (IllegalArgumentException e) {
            throw badArguments(e);
        }
    }

    /** Calls the function with the backup's local path, downloading it first if needed. */
    <T> T local(String source, Function<RestoreSource, T> work) throws IOException {
        if (S3Address.is(source)) {
            return fetched(source, work);
        }
        RestoreSource found = RestoreSource.local(Path.of(source));
        Path directory = found.path().toAbsolutePath().normalize().getParent();
        return directory == null ? work.apply(found) : recordingDamage(new DirectoryBackups(directory), found, work);
    }

    private <T> T fetched(String source, Function<RestoreSource, T> work) throws IOException {
        S3Address address = address(source);
        try (BucketBackups store = BucketBackups.open(address);
                StagingDirectory fetched = StagingDirectory.toFetch(directory(), address)) {
            try {
                return recordingDamage(store, RestoreSource.fetch(store, address, fetched.path()), work);
            } finally {
                fetched.clear();
            }
        }
    }

    /** So that the next listing, restore and scheduled backup know of damage that the work has run into. */
    private static <T> T recordingDamage(BackupStore store, RestoreSource found, Function<RestoreSource, T> work) {
        try {
            return work.apply(found);
        } catch (CliException e) {
            if (String.valueOf(e.getMessage()).contains(CORRUPT)) {
                Scrub.recordDamage(store, DirectoryBackups.name(found.path()));
                throw new CliException(
                        e.getMessage() + "; `cairn backup list " + store.location() + "` shows the others there");
            }
            throw e;
        }
    }

    /**
     * Records that the backup that was downloaded to this path is intact. In a directory, its verification has done so.
     */
    static void recordIntact(String source, Path path) throws IOException {
        if (S3Address.is(source)) {
            try (BackupStore store = BackupStore.open(source)) {
                Scrub.recordIntact(store, DirectoryBackups.name(path));
            }
        }
    }

    /** A path in the staging directory means nothing to the user, who named the store. */
    static String named(String source, StoreReport report) {
        String path = report.text("path");
        return S3Address.is(source)
                ? address(source) + String.valueOf(Path.of(path).getFileName())
                : path;
    }
}
