package io.cairn.tools.storage;

import io.cairn.common.DurableFiles;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a restore or a verification reads.
 *
 * @param path the path of one backup, a snapshot file or an etcd data directory
 * @param highestRevision the highest revision of the backups in the same location; 0 if there are none
 */
public record RestoreSource(Path path, long highestRevision) {
    /** @param path one backup, a snapshot file, an etcd data directory, or a directory of backups */
    public static RestoreSource local(Path path) throws IOException {
        Optional<BackupAddress> address = BackupAddress.parse(path.toString());
        if (address.isEmpty()) {
            return new RestoreSource(path, 0);
        }
        if (address.get().backup().isPresent()) {
            return new RestoreSource(path, highestSiblingRevision(path));
        }
        BackupStore store = new DirectoryBackups(path);
        StoredBackup newest = new BackupChoice(store, store.list()).newest();
        Path backup = path.resolve(newest.name());
        return new RestoreSource(backup, highestSiblingRevision(backup));
    }

    /** Downloads the backup that the address names, or the newest. */
    public static RestoreSource fetch(BucketBackups store, S3Address address, Path into) throws IOException {
        BackupName name = address.backup().isPresent()
                ? address.backup().get()
                : BackupName.parse(
                                new BackupChoice(store, store.list()).newest().name())
                        .orElseThrow();
        return new RestoreSource(store.fetch(name, into), highest(store.names().stream()));
    }

    private static long highestSiblingRevision(Path backup) throws IOException {
        try {
            return highest(DurableFiles.names(backup.resolve("..")).stream());
        } catch (AccessDeniedException e) {
            // A restored cluster derives its first revision from the clocks, and needs the revisions of the other
            // backups only if the clocks are wrong. Failing to list them must not prevent a restore.
            return 0;
        }
    }

    /**
     * Returns the highest revision in the backup names. Only the names are used, because clients may also have seen the
     * revisions of a backup that cannot be read.
     */
    private static long highest(Stream<String> names) {
        return names.map(BackupName::parse)
                .flatMap(Optional::stream)
                .mapToLong(BackupName::revision)
                .max()
                .orElse(0);
    }
}
