package io.cairn.client.admin;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.snapshot.Manifest;
import io.cairn.common.snapshot.Manifest.FileSum;
import io.cairn.common.snapshot.SnapshotInfo;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups with more files than a request can list. */
@Tag("thorough")
class ReusableFilesTest {
    private static final int FILES = 30_001;

    private static Manifest manifest(int firstChecksum) {
        return new Manifest(
                new SnapshotInfo(1, 1, 1, 1, 1),
                IntStream.rangeClosed(1, FILES)
                        .mapToObj(i -> new FileSum(3 * i + ".blob", 0, i == 1 ? firstChecksum : 0))
                        .toList());
    }

    @Test
    void shouldOfferNumbersAndWithdrawThoseThatStandForOtherFiles(@TempDir Path root) throws Exception {
        Path backup = root.resolve("backup");
        Files.createDirectories(backup.resolve(Manifest.FILES));
        Manifest saved = manifest(0);
        saved.write(backup.resolve(Manifest.NAME));
        for (FileSum file : saved.files()) {
            Files.createFile(file.in(backup));
        }
        ReusableFiles earlier = ReusableFiles.in(root);

        assertTrue(earlier.offer().build().getSerializedSize() < 2 * FILES);
        assertEquals(FILES, earlier.omitted(saved, true).size());
        assertEquals(0, earlier.omitted(saved, false).size(), "an older peer sends all files");

        Manifest other = manifest(1);
        assertThrows(ReusableFiles.CorruptFilesException.class, () -> earlier.omitted(other, true))
                .files()
                .forEach(earlier::forget);
        assertEquals(FILES - 1, earlier.omitted(other, true).size());
    }
}
