package io.cairn.common;

import java.io.IOException;
import java.nio.file.Path;

/** Deletes a temporary directory on close, or when the JVM shuts down. Until then, it may be created or renamed. */
public final class DeletedAtExit implements AutoCloseable {
    private final Path directory;
    private final Thread shutdownHook = new Thread(this::abandon, "delete-at-exit");

    /** @throws IllegalStateException if the JVM is shutting down */
    public DeletedAtExit(Path directory) {
        this.directory = directory;
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    public Path directory() {
        return directory;
    }

    /** Renames the directory first, so that a thread that still writes cannot add files while it is being deleted. */
    private void abandon() {
        Path abandoned = directory.resolveSibling(directory.getFileName() + "-abandoned");
        try {
            DurableFiles.rename(directory, abandoned);
            DurableFiles.delete(abandoned);
        } catch (IOException missing) {
            // Either the directory is gone, or the deletion failed, which cannot be reported during shutdown.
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
        DurableFiles.delete(directory);
    }
}
