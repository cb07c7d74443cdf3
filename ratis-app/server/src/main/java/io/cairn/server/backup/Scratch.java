package io.cairn.server.backup;

import io.cairn.common.DurableFiles;
import io.cairn.log.disk.OwnerOnly;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;

/** A temporary directory next to a file, on the same file system. Deleted on close and on JVM shutdown. */
final class Scratch implements AutoCloseable {
    private final Path directory;
    private final Thread whenEnding = new Thread(this::abandon, "abandon-scratch");

    Scratch(Path beside) {
        // Not the process id: containers that share a volume have the same.
        this.directory = DurableFiles.parent(beside.toAbsolutePath().normalize())
                .resolve(".cairn-scratch-" + ThreadLocalRandom.current().nextLong(Long.MAX_VALUE));
        Runtime.getRuntime().addShutdownHook(whenEnding);
    }

    /** Returns a path for a new subdirectory. Creates its parent lazily, since a backup may be on read-only storage. */
    Path room(String name) throws IOException {
        try {
            Path room = OwnerOnly.create(directory).resolve(name);
            DurableFiles.delete(room);
            return room;
        } catch (AccessDeniedException e) {
            throw new IOException("temporary files cannot be written to " + directory.getParent(), e);
        }
    }

    /** Renames the directory first, so that concurrent writers cannot add files during the deletion. */
    private void abandon() {
        Path abandoned = directory.resolveSibling(directory.getFileName() + "-abandoned");
        try {
            DurableFiles.rename(directory, abandoned);
            DurableFiles.delete(abandoned);
        } catch (IOException nothingThere) {
            // Or deletion failed, which cannot be reported during shutdown.
            return;
        }
    }

    @Override
    public void close() throws IOException {
        try {
            Runtime.getRuntime().removeShutdownHook(whenEnding);
        } catch (IllegalStateException ending) {
            // The shutdown hook deletes it.
            return;
        }
        DurableFiles.delete(directory);
    }
}
