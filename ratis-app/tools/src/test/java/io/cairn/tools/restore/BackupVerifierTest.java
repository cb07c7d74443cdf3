package io.cairn.tools.restore;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.snapshot.CheckedText;
import io.cairn.tools.ToolListener;
import io.cairn.tools.storage.BackupNames;
import io.cairn.tools.storage.DirectoryBackups;
import io.cairn.tools.storage.SampleArchive;
import io.cairn.tools.storage.SampleBackups;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupVerifierTest {
    private static final long CLUSTER = 5;

    @Test
    void shouldAcceptThatTheArchiveOfAnOldBackupIsGoneOnlyIfTheBackupIsManual(@TempDir Path folder) throws IOException {
        Path old = SampleBackup.make(folder);
        Path root = old.getParent();
        SampleBackups.make(root, BackupNames.of(1000, "2026-01-01T00:00:00Z"), CLUSTER, 1000, List.of("a.sst"));
        new DirectoryBackups(root)
                .archive(CLUSTER)
                .add(SampleArchive.entries(990, 1010).toBuilder()
                        .setClusterId(CLUSTER)
                        .build());
        BackupVerifier verifier = new BackupVerifier(new Staging(folder), ToolListener.NONE);
        String message = assertThrows(IOException.class, () -> verifier.verify(old.toString()))
                .getMessage();
        assertTrue(message.contains("the archive lacks entries"), message);

        List<String> state = new ArrayList<>(CheckedText.decode("state", Files.readAllBytes(old.resolve("state"))));
        state.add("manual 1");
        Files.write(old.resolve("state"), CheckedText.encode(state));

        assertEquals(old.toString(), verifier.verify(old.toString()).path());
    }
}
