package io.cairn.tools.restore;

import io.cairn.common.Literals;
import io.cairn.common.ShellWord;
import io.cairn.common.snapshot.CorruptSnapshotException;
import io.cairn.store.model.FaultException;
import io.cairn.tools.ToolException;
import io.cairn.tools.storage.BackupStore;
import io.cairn.tools.storage.BucketBackups;
import io.cairn.tools.storage.DirectoryBackups;
import io.cairn.tools.storage.RestoreSource;
import io.cairn.tools.storage.S3Address;
import io.cairn.tools.storage.Scrub;
import io.cairn.tools.storage.StagingDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The local directory for what is uploaded to or downloaded from a bucket, for the scratch copy of a read-only backup,
 * and for the old values of a revert.
 *
 * @param directory the staging directory, which need not exist yet
 */
public record Staging(Path directory) {
    /** The default directory, as the help text of an option describes it. */
    public static final String DEFAULT_DIRECTORY = "$XDG_CACHE_HOME/cairn or ~/.cache/cairn";

    /** Throws {@link ToolException} if the path was probably not meant literally. */
    public Staging {
        Optional<String> doubt = Literals.doubtAboutPath(directory.toString());
        if (doubt.isPresent()) {
            throw ToolException.badArguments("the staging directory " + directory + ": " + doubt.get());
        }
    }

    /** Returns a staging area in the {@link #DEFAULT_DIRECTORY}. */
    public static Staging inCache() {
        // Java takes user.home from the password database, whereas a shell expands ~ to $HOME.
        Path home = variable("HOME").orElseGet(() -> Path.of(System.getProperty("user.home", "")));
        return new Staging(
                variable("XDG_CACHE_HOME").orElse(home.resolve(".cache")).resolve("cairn"));
    }

    private static Optional<Path> variable(String name) {
        return Optional.ofNullable(System.getenv(name))
                .filter(value -> !value.isBlank())
                .map(Path::of);
    }

    /** Reads a backup that is on the local disk. */
    interface Reader<T> {
        T read(RestoreSource source) throws IOException;
    }

    /**
     * Opens a location for new backups. Fails if another process is staging backups for that location in this
     * directory.
     */
    public BackupStore open(String location) throws IOException {
        BackupStore store = BackupStore.open(
                S3Address.is(location)
                        ? location
                        : Path.of(location).toAbsolutePath().normalize().toString());
        try {
            store.stage(directory);
            return store;
        } catch (IOException | RuntimeException e) {
            store.close();
            throw e;
        }
    }

    /** Calls the reader with the backup's local path, downloading it first if needed. */
    <T> T local(String source, Reader<T> reader) throws IOException {
        if (S3Address.is(source)) {
            return fetched(S3Address.parse(source), reader);
        }
        RestoreSource found = RestoreSource.local(Path.of(source));
        Path parent = found.path().toAbsolutePath().normalize().getParent();
        return parent == null ? reader.read(found) : recordingCorruption(new DirectoryBackups(parent), found, reader);
    }

    private <T> T fetched(S3Address address, Reader<T> reader) throws IOException {
        try (BucketBackups store = BucketBackups.open(address);
                StagingDirectory fetched = StagingDirectory.toFetch(directory, address)) {
            try {
                return recordingCorruption(store, RestoreSource.fetch(store, address, fetched.path()), reader);
            } finally {
                fetched.clear();
            }
        }
    }

    /**
     * Calls the reader and records any corruption that it finds, so that later listings, restores and scheduled backups
     * know of the corruption.
     */
    private static <T> T recordingCorruption(BackupStore store, RestoreSource found, Reader<T> reader)
            throws IOException {
        try {
            return reader.read(found);
        } catch (CorruptSnapshotException e) {
            Scrub.recordCorruption(store, DirectoryBackups.name(found.path()));
            throw new ToolException(
                    "the backup is corrupt: " + e.getMessage() + "; `cairn backup list "
                            + ShellWord.of(store.location()) + "` shows the others there",
                    e);
        } catch (FaultException e) {
            throw new ToolException(String.valueOf(e.getMessage()), e);
        }
    }
}
