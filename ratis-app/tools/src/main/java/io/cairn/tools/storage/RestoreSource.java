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
    /** @param path may also be a directory of backups */
    public static RestoreSource local(Path path) throws IOException {
        Optional<BackupAddress> address = BackupAddress.parse(path.toString());
        if (address.isEmpty()) {
            return new RestoreSource(path, 0);
        }
        if (address.get().backup().isPresent()) {
            return new RestoreSource(path, highestBeside(path));
        }
        StoredBackup newest = new BackupChoice(path.toString(), new DirectoryBackups(path).list()).newest();
        Path backup = path.resolve(newest.name());
        return new RestoreSource(backup, highestBeside(backup));
    }

    /** Downloads the backup that the address names, or the newest. */
    public static RestoreSource fetch(BucketBackups store, S3Address address, Path into) throws IOException {
        BackupName name = address.backup().isPresent()
                ? address.backup().get()
                : BackupName.parse(new BackupChoice(address.toString(), store.list())
                                .newest()
                                .name())
                        .orElseThrow();
        return new RestoreSource(store.fetch(name, into), highest(store.names().stream()));
    }

    private static long highestBeside(Path backup) throws IOException {
        try {
            return highest(DurableFiles.names(backup.resolve("..")).stream());
        } catch (AccessDeniedException e) {
            // The others matter only if the clocks are wrong, so they must not prevent a restore.
            return 0;
        }
    }

    /** By their names alone: the revisions of a backup that cannot be read were given out too. */
    private static long highest(Stream<String> names) {
        return names.map(BackupName::parse)
                .flatMap(Optional::stream)
                .mapToLong(BackupName::revision)
                .max()
                .orElse(0);
    }
}
