package io.cairn.cli.backup;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.cli.text.CliException;
import io.cairn.cli.text.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupStagingTest {
    @TempDir
    Path directory;

    @Test
    void shouldRecordDamageThatAVerificationOrRestoreRunsInto() throws IOException {
        Path backup = SampleBackups.make(directory, BackupNames.of(1, "2026-01-01T00:00:00Z"), 1, List.of("a"));
        Files.writeString(backup.resolve("files/a"), "A");

        assertThrows(
                CliException.class,
                () -> new BackupStaging().local(directory.toString(), found -> {
                    throw new CliException(ExitCode.ERROR, "the backup is corrupt: a");
                }));

        assertTrue(new DirectoryBackups(directory)
                .list()
                .get(0)
                .problem()
                .orElseThrow()
                .startsWith("a: has CRC32C"));
    }
}
