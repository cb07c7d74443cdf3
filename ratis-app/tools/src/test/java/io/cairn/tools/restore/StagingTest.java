package io.cairn.tools.restore;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.snapshot.CorruptSnapshotException;
import io.cairn.tools.ToolException;
import io.cairn.tools.storage.BackupNames;
import io.cairn.tools.storage.DirectoryBackups;
import io.cairn.tools.storage.SampleBackups;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class StagingTest {
    @TempDir
    Path directory;

    @Test
    void shouldRecordCorruptionThatAVerificationOrRestoreRunsInto() throws IOException {
        Path backup = SampleBackups.make(directory, BackupNames.of(1, "2026-01-01T00:00:00Z"), 1, List.of("a"));
        Files.writeString(backup.resolve("files/a"), "A");

        assertThrows(
                ToolException.class,
                () -> new Staging(directory.resolve("staging")).local(directory.toString(), found -> {
                    throw new CorruptSnapshotException("a", "has another checksum");
                }));

        assertTrue(new DirectoryBackups(directory)
                .list()
                .get(0)
                .problem()
                .orElseThrow()
                .startsWith("a: has CRC32C"));
    }
}
