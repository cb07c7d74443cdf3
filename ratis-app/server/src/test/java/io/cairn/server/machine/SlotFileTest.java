package io.cairn.server.machine;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SlotFileTest {
    @Test
    void shouldStayDirtyIfItsSyncIsInterrupted(@TempDir Path directory) throws IOException {
        try (SlotFile file = new SlotFile(directory.resolve("slots"), 1)) {
            file.write(0, 7);

            Thread.currentThread().interrupt();
            file.sync();

            assertTrue(Thread.interrupted());
            assertTrue(file.isDirty());
            file.sync();
            assertFalse(file.isDirty());
        }
    }
}
