package io.cairn.tools.restore;

import io.cairn.common.DeletedAtExit;
import io.cairn.common.DurableFiles;
import io.cairn.consensus.disk.OwnerOnly;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.concurrent.ThreadLocalRandom;

/** A temporary directory next to a file, on the same file system. Deleted on close and on JVM shutdown. */
final class ScratchDirectory implements AutoCloseable {
    private final Path directory;
    private final DeletedAtExit deletion;

    ScratchDirectory(Path sibling) {
        // The name is random, because containers that share a volume may have the same process ID.
        this.directory = DurableFiles.parent(sibling.toAbsolutePath().normalize())
                .resolve(".cairn-scratch-" + ThreadLocalRandom.current().nextLong(Long.MAX_VALUE));
        this.deletion = new DeletedAtExit(directory);
    }

    /** Returns a path for a new subdirectory. Creates its parent lazily, since a backup may be on read-only storage. */
    Path newPath(String name) throws IOException {
        try {
            Path path = OwnerOnly.create(directory).resolve(name);
            DurableFiles.delete(path);
            return path;
        } catch (AccessDeniedException e) {
            throw new IOException("temporary files cannot be written to " + directory.getParent(), e);
        }
    }

    @Override
    public void close() throws IOException {
        deletion.close();
    }
}
