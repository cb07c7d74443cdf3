package io.cairn.tools.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScratchDirectoryIT {
    @TempDir
    Path directory;

    /** A process that exits during verification. A signal has the same effect. */
    static final class Interrupted {
        private Interrupted() {}

        public static void main(String[] args) throws IOException {
            SavedBackup source = SavedBackup.of(Path.of(args[0]));
            Path copy = Files.createDirectory(source.scratch().newPath("copy"));
            Files.write(copy.resolve("file"), new byte[] {1});
            System.exit(names(Path.of(args[0]).getParent()).size());
        }
    }

    private static List<String> names(Path root) throws IOException {
        try (Stream<Path> entries = Files.list(root)) {
            return entries.map(entry -> entry.getFileName().toString()).toList();
        }
    }

    @Test
    void shouldLeaveNothingBehindWhenItIsInterrupted() throws Exception {
        Path backup = SampleBackup.make(directory);
        Path output = directory.resolve("output");
        Process process = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-cp",
                        System.getProperty("surefire.test.class.path", System.getProperty("java.class.path")),
                        Interrupted.class.getName(),
                        backup.toString())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            assertTrue(process.waitFor(120, TimeUnit.SECONDS), "still runs");
            assertEquals(2, process.exitValue(), Files.readString(output));
        } finally {
            process.destroyForcibly();
        }
        assertEquals(List.of(backup.getFileName().toString()), names(backup.getParent()));
    }
}
