package io.cairn.client.admin;

import io.cairn.common.DeletedAtExit;
import io.cairn.common.DurableFiles;
import io.cairn.common.PrivateFiles;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** A directory of backups. The names of unfinished backups begin with a dot. */
record BackupRoot(Path path) {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss.SSS'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    static BackupRoot open(Path path) throws IOException {
        Path absolute = path.toAbsolutePath().normalize();
        PrivateFiles.createDirectories(absolute);
        return new BackupRoot(absolute);
    }

    /** Creates the directory of an unfinished backup, under a name that no other process uses. */
    DeletedAtExit begin() throws IOException {
        String name = ".saving-" + ProcessHandle.current().pid() + "-" + System.nanoTime();
        Path partial = PrivateFiles.createDirectory(path.resolve(name));
        try {
            return new DeletedAtExit(partial);
        } catch (IllegalStateException shuttingDown) {
            Files.delete(partial);
            throw new IOException("the process is shutting down", shuttingDown);
        }
    }

    /** Renames a complete backup to its final name. The revision is zero-padded, so that names sort by revision. */
    Path publish(Path complete, long revision) throws IOException {
        Path target = path.resolve(String.format(Locale.ROOT, "%019d_%s", revision, TIME.format(Instant.now())));
        if (Files.exists(target)) {
            throw new FileAlreadyExistsException(target.toString());
        }
        DurableFiles.rename(complete, target);
        DurableFiles.sync(path);
        return target;
    }
}
