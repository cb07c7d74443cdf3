package io.cairn.tools.storage;

import io.cairn.client.admin.Backups;
import io.cairn.common.DurableFiles;
import io.cairn.tools.ToolException;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;

/**
 * The local directory in which backups are verified before upload, or to which they are downloaded. Locked by one
 * process at a time; the next process deletes the leftovers of a killed process. The user names only the parent
 * directory, which may hold anything.
 */
public record StagingDirectory(Path path, FileChannel lock) implements AutoCloseable {
    private static final String LOCK = ".lock";

    /**
     * The name prefix that keeps the staging directory of a bucket apart from an unrelated directory of the same name.
     */
    private static final String PREFIX = "cairn-staging-";

    /**
     * The permissions of a directory that only its owner can access. Backups contain clients' secrets and password
     * hashes.
     */
    static final FileAttribute<Set<PosixFilePermission>> OWNER_ONLY =
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"));

    /** Opens the upload directory. Keeps the last backup, so that the peer sends only new files next time. */
    static StagingDirectory toUpload(Path root, S3Address address) throws IOException {
        StagingDirectory directory = open(root, address, "");
        List<Path> backups = DurableFiles.list(directory.path).stream()
                .filter(StagingDirectory::isBackup)
                .toList();
        directory.deleteAllBut(Set.copyOf(backups.subList(Math.max(0, backups.size() - 1), backups.size())));
        return directory;
    }

    /** Opens and empties the download directory. */
    public static StagingDirectory toFetch(Path root, S3Address address) throws IOException {
        StagingDirectory directory = open(root, address, ".fetched");
        directory.clear();
        return directory;
    }

    private static StagingDirectory open(Path root, S3Address address, String suffix) throws IOException {
        String name =
                (address.bucket() + "/" + address.prefix()).replaceAll("/$", "").replace('/', '_') + suffix;
        Path path = root.toAbsolutePath().normalize().resolve(PREFIX + name);
        FileChannel channel;
        try {
            Files.createDirectories(path, OWNER_ONLY);
            // The directory may have existed already. Setting the permissions fails if it belongs to another user.
            Files.setPosixFilePermissions(path, OWNER_ONLY.value());
            channel = FileChannel.open(path.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        } catch (FileSystemException e) {
            throw new IOException(
                    "cannot stage backups in " + ToolException.describe(e)
                            + "; choose another directory with --staging",
                    e);
        }
        if (!isFree(channel)) {
            channel.close();
            throw new IOException("another cairn backup command uses " + path
                    + ", perhaps a schedule; choose another directory with --staging");
        }
        return new StagingDirectory(path, channel);
    }

    /** Tries to take the lock, which the operating system releases when this process ends. */
    private static boolean isFree(FileChannel channel) throws IOException {
        try {
            return channel.tryLock() != null;
        } catch (OverlappingFileLockException takenHere) {
            return false;
        }
    }

    private static boolean isBackup(Path entry) {
        return BackupName.parse(DirectoryBackups.name(entry)).isPresent();
    }

    /** Deletes only staged backups and their temporary files. */
    void deleteAllBut(Set<Path> kept) throws IOException {
        for (Path entry : DurableFiles.list(path)) {
            boolean own = isBackup(entry)
                    || DirectoryBackups.TEMPORARY
                            .matcher(DirectoryBackups.name(entry))
                            .matches();
            if (own && !kept.contains(entry)) {
                Backups.delete(entry);
            }
        }
    }

    public void clear() throws IOException {
        deleteAllBut(Set.of());
    }

    /** Releases the lock, keeping the contents for the next process. */
    @Override
    public void close() throws IOException {
        lock.close();
    }
}
