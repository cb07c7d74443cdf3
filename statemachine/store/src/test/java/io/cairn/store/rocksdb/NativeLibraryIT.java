package io.cairn.store.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.DurableFiles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.Options;
import org.rocksdb.util.Environment;

class NativeLibraryIT {
    @TempDir
    Path directory;

    /** A process that exits as if killed, without running shutdown hooks. */
    static final class Killed {
        private Killed() {}

        public static void main(String[] args) throws ClassNotFoundException {
            Class.forName("io.cairn.store." + args[0]);
            try (Options options = new Options()) {
                Runtime.getRuntime().halt(options.createIfMissing() ? 1 : 0);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"engine.Database", "offline.Inspection"})
    void shouldLeaveNothingBehindWhenTheProcessIsKilled(String firstUser) throws Exception {
        Path temporary = Files.createDirectory(directory.resolve("temporary"));
        ChildJvm.Result result = new ChildJvm(directory, temporary).run(Map.of(), Killed.class, firstUser);
        assertEquals(0, result.exitCode(), result.output());
        try (var left = Files.list(temporary)) {
            assertEquals(List.of(), left.toList());
        }
    }

    /** A library that is no library fails to load at the same point as one in a directory with noexec. */
    @Test
    void shouldNameTheTemporaryDirectoryIfTheLibraryDoesNotLoad() throws Exception {
        Files.writeString(directory.resolve(Environment.getJniLibraryFileName("rocksdb")), "no library");
        Path temporary = Files.createDirectory(directory.resolve("temporary"));
        String output = new ChildJvm(directory, temporary)
                .run(Map.of(), Killed.class, "engine.Database")
                .output();
        assertTrue(output.contains(temporary + "; if that directory is mounted with noexec"), output);
        assertEquals(List.of(), DurableFiles.list(temporary));
    }
}
