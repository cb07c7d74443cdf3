package io.cairn.consensus.directory;

import java.nio.file.Path;
import java.util.List;

/** Prepares data directories for tests in other packages. */
public final class StartedDirectory {
    private StartedDirectory() {}

    /** Marks the directory as if its peer had already participated in its cluster. */
    public static void mark(Path path, String name, String token) throws Exception {
        try (DataDirectory directory = DataDirectory.open(path, name, token)) {
            directory.markStarted();
        }
    }

    /** Opens a new data directory that belongs to the given cluster. */
    public static DataDirectory open(Path path, long clusterId) throws Exception {
        DataDirectory directory = DataDirectory.open(path, "n1", "t");
        directory.acceptInitialMembers(clusterId, List.of());
        directory.markStarted();
        return directory;
    }
}
