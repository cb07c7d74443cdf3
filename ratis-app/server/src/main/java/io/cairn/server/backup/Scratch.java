package io.cairn.server.backup;

import io.cairn.server.disk.FileTrees;
import io.cairn.server.disk.OwnerOnly;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.concurrent.ThreadLocalRandom;

/** A temporary directory next to a file, on the same file system. Deleted on close and on JVM shutdown. */
final class Scratch implements AutoCloseable {
    private final Path folder;
    private final Thread whenEnding = new Thread(this::abandon, "abandon-scratch");

    Scratch(Path beside) {
        // Not the process id: containers that share a volume have the same.
        this.folder = FileTrees.parent(beside)
                .resolve(".cairn-scratch-" + ThreadLocalRandom.current().nextLong(Long.MAX_VALUE));
        Runtime.getRuntime().addShutdownHook(whenEnding);
    }

    /** Returns a path for a new subdirectory. Creates its parent lazily, since a backup may be on read-only storage. */
    Path room(String name) throws IOException {
        try {
            Path room = OwnerOnly.create(folder).resolve(name);
            FileTrees.delete(room);
            return room;
        } catch (AccessDeniedException e) {
            throw new IOException("temporary files cannot be written to " + folder.getParent(), e);
        }
    }

    /** Renames the directory first, so that concurrent writers cannot add files during the deletion. */
    private void abandon() {
        Path abandoned = folder.resolveSibling(folder.getFileName() + "-abandoned");
        try {
            Files.move(folder, abandoned, StandardCopyOption.ATOMIC_MOVE);
            FileTrees.delete(abandoned);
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
        FileTrees.delete(folder);
    }
}
