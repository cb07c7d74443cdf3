package io.cairn.tools.storage;

import io.cairn.common.snapshot.Manifest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A location of backups, or one backup in it.
 *
 * @param location a local directory or {@code s3://bucket/prefix}
 * @param backup the name of the backup that the operator means; empty for the whole location
 */
public record BackupAddress(String location, Optional<String> backup) {
    /**
     * Parses a backup or a location of backups. Returns empty for anything else, such as a snapshot file or an etcd
     * data directory.
     */
    public static Optional<BackupAddress> parse(String source) {
        if (S3Address.is(source)) {
            S3Address address = S3Address.parse(source);
            return Optional.of(
                    new BackupAddress(address.toString(), address.backup().map(BackupName::text)));
        }
        Path path = Path.of(source);
        if (!Files.isDirectory(path) || Files.isDirectory(path.resolve("member"))) {
            return Optional.empty();
        }
        if (!Files.exists(path.resolve(BackupText.MANIFEST)) && !Files.isDirectory(path.resolve(Manifest.FILES))) {
            return Optional.of(new BackupAddress(source, Optional.empty()));
        }
        Path backup = path.toAbsolutePath().normalize();
        return Optional.ofNullable(backup.getParent())
                .map(parent -> new BackupAddress(parent.toString(), Optional.of(DirectoryBackups.name(backup))));
    }

    /** Returns the path or URL by which an operator names a backup in this location. */
    public String of(StoredBackup stored) {
        return (location.endsWith("/") ? location : location + "/") + stored.name();
    }
}
