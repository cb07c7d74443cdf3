package io.cairn.common;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Creates files and directories that only their owner can access, if the file system has POSIX permissions. Snapshots
 * and backups need this, because they hold all values, the password hashes and the token key.
 */
public final class PrivateFiles {
    private static final String DIRECTORY_MODE = "rwx------";
    private static final String FILE_MODE = "rw-------";

    private PrivateFiles() {}

    /** Creates an empty file, and fails if it exists. */
    public static Path createFile(Path file) throws IOException {
        return Files.createFile(file, mode(file, FILE_MODE));
    }

    /** Creates a directory, and fails if it exists. */
    public static Path createDirectory(Path directory) throws IOException {
        return Files.createDirectory(directory, mode(directory, DIRECTORY_MODE));
    }

    /** Creates a directory and its missing parents. Existing directories keep their permissions. */
    public static Path createDirectories(Path directory) throws IOException {
        return Files.createDirectories(directory, mode(directory, DIRECTORY_MODE));
    }

    private static FileAttribute<?>[] mode(Path path, String permissions) {
        return path.getFileSystem().supportedFileAttributeViews().contains("posix")
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(permissions))
                }
                : new FileAttribute<?>[0];
    }
}
