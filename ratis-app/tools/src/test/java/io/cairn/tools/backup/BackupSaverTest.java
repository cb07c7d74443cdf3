package io.cairn.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.cairn.client.CairnClient;
import io.cairn.testkit.Await;
import io.cairn.tools.ToolListener;
import io.cairn.tools.restore.Staging;
import io.cairn.tools.storage.SampleBackups;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupSaverTest {
    @TempDir
    Path directory;

    @Test
    void shouldDeleteANewBackupThatIsCorrupt() throws IOException {
        Path corrupt = SampleBackups.at(directory, 1, Instant.EPOCH);

        assertThatIOException().isThrownBy(() -> verify(corrupt));

        assertThat(corrupt).doesNotExist();
    }

    /** A schedule retries after an IOException, but most unchecked exceptions would terminate it. */
    @Test
    void shouldReportAnUncheckedFailureOfTheVerificationAsAnIOException() {
        assertThatIOException()
                .isThrownBy(() -> verify(directory.resolve("vanished")))
                .withCauseInstanceOf(RuntimeException.class);
    }

    private void verify(Path backup) throws IOException {
        try (CairnClient client = CairnClient.connect("127.0.0.1:1")) {
            new BackupSaver(client, Await.LONG, new Staging(directory), ToolListener.NONE).verify(backup);
        }
    }
}
