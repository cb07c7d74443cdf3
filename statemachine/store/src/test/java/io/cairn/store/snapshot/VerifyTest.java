package io.cairn.store.snapshot;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.common.DurableFiles;
import io.cairn.common.snapshot.CorruptSnapshotException;
import io.cairn.common.snapshot.Manifest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Verification detects any change on disk and names the file. */
final class VerifyTest {
    @TempDir
    Path dir;

    private SnapshotStore snapshots;
    private Snapshot snapshot;

    @BeforeEach
    void createOne() throws IOException {
        snapshots = SnapshotStore.open(dir, 2);
        snapshot = Samples.create(snapshots, 3, 100);
    }

    @Test
    void shouldAcceptWhatWasWritten() throws Exception {
        snapshots.verify(snapshot);
        assertEquals(Samples.FILES.keySet().stream().sorted().toList(), DurableFiles.names(snapshot.files()));
        assertEquals(
                Samples.FILES.values().stream().mapToLong(file -> file.length).sum(), snapshot.bytes());
    }

    @Test
    void shouldFindEveryFlippedByteOfEveryFile() throws Exception {
        for (Map.Entry<String, byte[]> file : Samples.FILES.entrySet()) {
            for (int at = 0; at < file.getValue().length; at++) {
                Samples.flip(snapshot.files().resolve(file.getKey()), at);
                assertBad(file.getKey());
                Samples.flip(snapshot.files().resolve(file.getKey()), at);
            }
        }
        snapshots.verify(snapshot);
    }

    @Test
    void shouldFindEveryOtherLengthOfEveryFile() throws Exception {
        for (Map.Entry<String, byte[]> file : Samples.FILES.entrySet()) {
            Path path = snapshot.files().resolve(file.getKey());
            int length = file.getValue().length;
            for (int other = 0; other <= length + 2; other++) {
                Files.write(path, Arrays.copyOf(file.getValue(), other));
                if (other == length) {
                    snapshots.verify(snapshot);
                } else {
                    assertBad(file.getKey());
                }
            }
            Files.write(path, file.getValue());
        }
    }

    @Test
    void shouldFindEveryMissingFile() throws Exception {
        for (String name : Samples.FILES.keySet()) {
            Files.delete(snapshot.files().resolve(name));
            assertBad(name);
            Files.write(snapshot.files().resolve(name), Samples.FILES.get(name));
        }
        DurableFiles.delete(snapshot.files());
        assertBad("000012.sst");
    }

    @Test
    void shouldFindAnExtraFileOrDirectory() throws Exception {
        Path extra = snapshot.files().resolve("000013.sst");
        Files.createFile(extra);
        assertBad("000013.sst");
        Files.delete(extra);
        Files.createDirectory(snapshot.files().resolve("sub"));
        assertBad("sub");
        Files.delete(snapshot.files().resolve("sub"));
        Files.createFile(snapshot.directory().resolve("beside"));
        assertBad("beside");
    }

    @Test
    void shouldNotFollowALinkInPlaceOfAFile() throws Exception {
        Path file = snapshot.files().resolve("CURRENT");
        // A symlink's size is the length of its target path, chosen here to match the file's size.
        Path elsewhere = Path.of("../../0123456789");
        Files.move(file, snapshot.files().resolve(elsewhere));
        Files.createSymbolicLink(file, elsewhere);
        assertBad("CURRENT");
    }

    @Test
    void shouldFindACorruptMissingOrSwappedManifest() throws Exception {
        Path manifest = snapshot.directory().resolve(Manifest.NAME);
        byte[] good = Files.readAllBytes(manifest);
        for (int at = 0; at < good.length; at++) {
            Samples.flip(manifest, at);
            assertBad(Manifest.NAME);
            Samples.flip(manifest, at);
        }
        Files.write(
                manifest, new Manifest(Samples.info(3, 101), snapshot.manifest().files()).encode());
        assertBad(Manifest.NAME);
        Files.delete(manifest);
        assertBad(Manifest.NAME);
    }

    @Test
    void shouldNotVerifyWhatIsNotListed() throws Exception {
        Snapshot stranger = new Snapshot(dir.resolve("other"), snapshot.manifest());
        assertThrows(NoSuchFileException.class, () -> snapshots.verify(stranger));
        assertDoesNotThrow(() -> snapshots.verify(snapshot));
    }

    private void assertBad(String file) {
        CorruptSnapshotException e = assertThrows(CorruptSnapshotException.class, () -> snapshots.verify(snapshot));
        assertEquals(file, e.file(), e.getMessage());
    }
}
