package io.cairn.log.bootstrap;

import java.nio.file.Path;

/** For tests of other packages. */
public final class StartedDirectory {
    private StartedDirectory() {}

    /** Marks the directory as if its peer had already participated in its cluster. */
    public static void mark(Path path, String name, String token) throws Exception {
        try (DataDirectory directory = DataDirectory.open(path, name, token)) {
            directory.started();
        }
    }
}
