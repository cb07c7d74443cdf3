package io.cairn.consensus.disk;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReserveFileTest {
    private static final long BYTES = (2L << 20) + 17;

    @TempDir
    Path directory;

    private Path file() {
        return directory.resolve(ReserveFile.NAME);
    }

    @Test
    void shouldAllocateAndReleaseSpace() throws IOException {
        ReserveFile reserve = new ReserveFile(directory, BYTES);
        assertEquals(BYTES, reserve.missing());
        reserve.build();
        assertEquals(BYTES, reserve.held());
        assertEquals(0, reserve.missing());
        assertEquals(BYTES, Files.size(file()));
        byte[] content = Files.readAllBytes(file());
        long zeros = 0;
        for (byte b : content) {
            zeros += b == 0 ? 1 : 0;
        }
        assertTrue(zeros < BYTES / 100, "a file system that compresses would store nothing");
        reserve.release();
        assertFalse(Files.exists(file()));
        assertEquals(BYTES, reserve.missing());
        reserve.build();
        assertEquals(BYTES, Files.size(file()));
    }

    @Test
    void shouldTakeOverTheReserveOfAnEarlierProcess() throws IOException {
        new ReserveFile(directory, BYTES).build();
        assertEquals(BYTES, new ReserveFile(directory, BYTES).held());
    }

    @Test
    void shouldReleaseAReserveOfTheWrongSize() throws IOException {
        Files.write(file(), new byte[5]);
        assertEquals(0, new ReserveFile(directory, BYTES).held());
        assertFalse(Files.exists(file()));
        new ReserveFile(directory, BYTES).build();
        assertEquals(0, new ReserveFile(directory, 0).held());
        assertFalse(Files.exists(file()));
    }

    @Test
    void shouldLeaveNoFileWhenTheBuildFails() throws IOException {
        ReserveFile reserve = new ReserveFile(directory.resolve("absent"), BYTES);
        assertThrows(IOException.class, reserve::build);
        assertEquals(0, reserve.held());
    }
}
