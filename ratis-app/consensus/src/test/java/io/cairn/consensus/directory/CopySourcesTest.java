package io.cairn.consensus.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class CopySourcesTest {
    @TempDir
    Path directory;

    private CopySources reopened() throws IOException {
        return new CopySources(directory.resolve("provenance"), 1);
    }

    @Test
    void shouldKeepAllSourcesAcrossRestarts() throws IOException {
        reopened().copying(10, List.of(2L));
        reopened().copying(20, List.of(3L, -4L));
        assertEquals(Set.of(1L, 2L, 3L, -4L), reopened().sources());
    }

    @Test
    void shouldForgetItsSourcesOnlyAfterACheckOfALaterEntry() throws IOException {
        reopened().copying(10, List.of(2L));
        reopened().confirmed(10);
        assertEquals(Set.of(1L, 2L), reopened().sources());
        reopened().confirmed(11);
        assertEquals(Set.of(1L), reopened().sources());
    }

    @Test
    void shouldAssumeAnySourceIfItsFileIsCorrupt() throws IOException {
        Files.writeString(directory.resolve("provenance"), "damaged");
        assertTrue(reopened().sources().contains(CopySources.UNKNOWN));
    }
}
