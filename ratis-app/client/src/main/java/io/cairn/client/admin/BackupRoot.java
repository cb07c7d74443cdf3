package io.cairn.client.admin;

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

    Partial begin() throws IOException {
        return Partial.in(path);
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

    /**
     * The directory of an unfinished backup. It is deleted on close and on process exit, unless the backup was
     * completed and renamed.
     */
    static final class Partial implements AutoCloseable {
        private final Path partialDir;
        private final Thread shutdownHook = new Thread(this::abandon, "abandon-backup");

        private Partial(Path partialDir) {
            this.partialDir = partialDir;
        }

        /** Creates the directory under a name that no other process uses. */
        static Partial in(Path root) throws IOException {
            String name = ".saving-" + ProcessHandle.current().pid() + "-" + System.nanoTime();
            Partial partial = new Partial(PrivateFiles.createDirectory(root.resolve(name)));
            try {
                Runtime.getRuntime().addShutdownHook(partial.shutdownHook);
                return partial;
            } catch (IllegalStateException shuttingDown) {
                Files.delete(partial.partialDir);
                throw new IOException("the process is shutting down", shuttingDown);
            }
        }

        Path partialDir() {
            return partialDir;
        }

        /**
         * Deletes the directory. Renames it first, so that a thread that still writes cannot add files to a directory
         * that is being deleted.
         */
        private void abandon() {
            Path abandoned = partialDir.resolveSibling(partialDir.getFileName() + "-abandoned");
            try {
                DurableFiles.rename(partialDir, abandoned);
                DurableFiles.delete(abandoned);
            } catch (IOException complete) {
                // Either the backup was published, or deletion failed and cannot be reported during shutdown.
                return;
            }
        }

        @Override
        public void close() throws IOException {
            try {
                Runtime.getRuntime().removeShutdownHook(shutdownHook);
            } catch (IllegalStateException shuttingDown) {
                // The shutdown hook deletes the directory.
                return;
            }
            DurableFiles.delete(partialDir);
        }
    }
}
