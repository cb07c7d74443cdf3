package io.cairn.consensus.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RepairEvidenceTest {
    @TempDir
    Path folder;

    @Test
    void shouldNeitherStartNorResetTheDailyLimitWhenAnIntactStoreIsReplaced() throws IOException {
        RepairEvidence evidence = RepairEvidence.in(folder);
        Path store = folder.resolve("store");
        evidence.beginWithoutCorruption(Files.createDirectory(store), "resumed");
        evidence.keep(store, List.of());
        assertNull(evidence.obstacle());

        evidence.begin(Files.createDirectory(store), "bad block");
        evidence.keep(store, List.of());
        Instant repaired = evidence.time().orElseThrow();

        evidence.beginWithoutCorruption(Files.createDirectory(store), "resumed");
        evidence.beginWithoutCorruption(store, "repeated after a crash");
        evidence.keep(store, List.of());
        assertEquals(Optional.of(repaired), evidence.recentTime());
        assertEquals("bad block\n", Files.readString(evidence.directory().resolve("reason")));
    }
}
