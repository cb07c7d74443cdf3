package io.cairn.store.rocksdb;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.Options;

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
        Path output = directory.resolve("output");
        Path temporary = Files.createDirectory(directory.resolve("temporary"));
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Djava.io.tmpdir=" + temporary,
                        "-XX:-UsePerfData",
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        Killed.class.getName(),
                        firstUser)
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertTrue(process.waitFor(120, TimeUnit.SECONDS), "still runs");
            assertEquals(0, process.exitValue(), () -> read(output));
        } finally {
            process.destroyForcibly();
        }
        try (var left = Files.list(temporary)) {
            assertEquals(List.of(), left.toList());
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            return e.toString();
        }
    }
}
