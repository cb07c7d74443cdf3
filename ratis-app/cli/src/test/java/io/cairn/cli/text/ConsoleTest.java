package io.cairn.cli.text;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ConsoleTest {
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");

    @TempDir
    Path descriptors;

    @Test
    void shouldReadInputFromAPipeButNotFromADevice() throws IOException {
        assertTrue(Console.isPipeOrFile(Files.createSymbolicLink(descriptors.resolve("0"), Path.of("pipe:[42]"))));
        assertFalse(Console.isPipeOrFile(Files.createSymbolicLink(descriptors.resolve("1"), Path.of("/dev/null"))));
    }

    @Test
    void shouldReadInputFromAFileInSharedMemory() throws IOException {
        assumeTrue(Files.isWritable(SHARED_MEMORY));
        Path file = Files.createTempFile(SHARED_MEMORY, "cairn", null);
        try {
            assertTrue(Console.isPipeOrFile(Files.createSymbolicLink(descriptors.resolve("0"), file)));
        } finally {
            Files.delete(file);
        }
    }
}
