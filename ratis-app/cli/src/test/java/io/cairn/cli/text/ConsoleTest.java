package io.cairn.cli.text;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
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

    @Test
    void shouldShowProgressWhileTheCommandRuns() {
        ByteArrayOutputStream terminal = new ByteArrayOutputStream();
        Console console = new Console(
                InputStream.nullInputStream(),
                new PrintStream(new BufferedOutputStream(terminal), false, StandardCharsets.UTF_8),
                new PrintStream(new BufferedOutputStream(terminal), false, StandardCharsets.UTF_8));

        console.line("result");
        console.error("10% done");

        assertEquals("result\n10% done\n", terminal.toString(StandardCharsets.UTF_8));
    }
}
