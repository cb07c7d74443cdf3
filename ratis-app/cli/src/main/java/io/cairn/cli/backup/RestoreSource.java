package io.cairn.cli.backup;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * What a restore or a verification reads.
 *
 * @param path of one backup, a snapshot file or an etcd data directory
 * @param highestRevision of the backups in the same location; 0 if there are none
 */
record RestoreSource(Path path, long highestRevision) {
    /** @param path may also be a folder of backups */
    static RestoreSource local(Path path) throws IOException {
        if (!Files.isDirectory(path) || Files.isDirectory(path.resolve("member"))) {
            return new RestoreSource(path, 0);
        }
        if (Files.exists(path.resolve(BackupText.MANIFEST)) || Files.isDirectory(path.resolve("files"))) {
            return new RestoreSource(path, highestBeside(path));
        }
        BackupChoice choice = choice(path);
        return new RestoreSource(path.resolve(choice.newest().name()), choice.highestRevision());
    }

    private static long highestBeside(Path backup) throws IOException {
        Path folder = backup.toAbsolutePath().normalize().getParent();
        try {
            return folder == null ? 0 : choice(folder).highestRevision();
        } catch (AccessDeniedException e) {
            // The others matter only if the clocks are wrong, so they must not prevent a restore.
            return 0;
        }
    }

    private static BackupChoice choice(Path folder) throws IOException {
        return new BackupChoice(folder.toString(), new FolderBackups(folder).list());
    }

    /** Downloads the backup that the address names, or the newest. */
    static RestoreSource fetch(BucketBackups store, S3Address address, Path into) throws IOException {
        BackupChoice choice = new BackupChoice(address.toString(), store.list());
        BackupName name = address.backup().isPresent()
                ? address.backup().get()
                : BackupName.parse(choice.newest().name()).orElseThrow();
        return new RestoreSource(store.fetch(name, into), choice.highestRevision());
    }
}
