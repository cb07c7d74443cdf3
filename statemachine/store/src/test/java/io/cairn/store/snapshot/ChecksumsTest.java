package io.cairn.store.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.cairn.common.DurableFiles;
import io.cairn.common.snapshot.CorruptSnapshotException;
import io.cairn.common.snapshot.Manifest.FileSum;
import io.cairn.common.snapshot.Verification;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A checksum is reused only for the very same file on disk; a matching name, size and mtime are not enough. */
final class ChecksumsTest {
    private static final String NAME = "000012.sst";
    private static final FileTime LONG_AGO = FileTime.fromMillis(1_600_000_000_000L);

    @TempDir
    Path parent;

    private SnapshotStore snapshots;
    private Path live;
    private int first;

    @BeforeEach
    void createFirst() throws IOException {
        snapshots = SnapshotStore.open(parent.resolve("snapshots"), 2);
        live = Files.write(parent.resolve("live.sst"), Samples.bytes("content one"));
        Files.setLastModifiedTime(live, LONG_AGO);
        first = crc(Samples.create(snapshots, 1, 1, this::link));
    }

    /** Modifies the file but preserves its mtime, so that a second read would change the checksum. */
    @Test
    void shouldNotReadTheSameFileTwice() throws Exception {
        Files.write(live, Samples.bytes("content 0ne"));
        Files.setLastModifiedTime(live, LONG_AGO);
        Snapshot second = Samples.create(snapshots, 1, 2, this::link);
        assertEquals(first, crc(second));
        assertEquals(
                NAME,
                assertThrows(CorruptSnapshotException.class, () -> snapshots.verify(second))
                        .file());
    }

    @Test
    void shouldReadASharedFileOnceAndNotInheritTheChecksumOfACorruptOne() throws Exception {
        Snapshot second = Samples.create(snapshots, 1, 2, this::link);
        long[] read = {0};
        assertEquals(Map.of(), snapshots.verifyAll(file -> false, bytes -> read[0] += bytes));
        assertEquals(Files.size(live), read[0]);

        Samples.flip(live, 3);
        Files.setLastModifiedTime(live, LONG_AGO);
        assertEquals(
                snapshots.list(),
                List.copyOf(snapshots.verifyAll(file -> false, bytes -> {}).keySet()));
        snapshots.quarantine(second, NAME);
        assertEquals(List.of(), snapshots.list());
        snapshots.verify(Samples.create(snapshots, 1, 3, this::link));
    }

    @Test
    void shouldRecognizeTheSameFileUnderAnotherName() throws Exception {
        Snapshot second = Samples.create(snapshots, 1, 2, dir -> {
            Files.createDirectory(dir);
            Files.createLink(dir.resolve("renamed.sst"), live);
        });
        assertEquals(
                List.of(new FileSum("renamed.sst", 11, first)),
                second.manifest().files());
        snapshots.verify(second);
    }

    @Test
    void shouldReadAnotherFileOfTheSameNameSizeAndTime() throws Exception {
        Files.delete(live);
        Files.write(live, Samples.bytes("content two"));
        Files.setLastModifiedTime(live, LONG_AGO);
        snapshots.verify(Samples.create(snapshots, 1, 2, this::link));
    }

    @Test
    void shouldReadAgainWhatWasWrittenToSince() throws Exception {
        Files.write(live, Samples.bytes("content two"));
        Files.setLastModifiedTime(live, FileTime.fromMillis(System.currentTimeMillis() + 60_000));
        snapshots.verify(Samples.create(snapshots, 1, 2, this::link));
    }

    @Test
    void shouldReadAgainWhatHasAnotherSizeNow() throws Exception {
        Files.write(live, Samples.bytes("content"));
        Files.setLastModifiedTime(live, LONG_AGO);
        snapshots.verify(Samples.create(snapshots, 1, 2, this::link));
    }

    @Test
    void shouldMakeANewOneAlongsideACorruptOne() throws Exception {
        Snapshot damaged = Objects.requireNonNull(snapshots.newest());
        Files.delete(damaged.files().resolve(NAME));
        snapshots.verify(Samples.create(snapshots, 1, 2, this::link));
        DurableFiles.delete(damaged.directory());
        snapshots.verify(Samples.create(snapshots, 1, 3, this::link));
    }

    @Test
    void shouldSumMoreThanOneBufferful() throws Exception {
        byte[] large = new byte[(1 << 20) + 7];
        new Random(7).nextBytes(large);
        CRC32C expected = new CRC32C();
        expected.update(large);
        assertEquals((int) expected.getValue(), Verification.crc32c(Files.write(parent.resolve("large"), large)));
    }

    private void link(Path dir) throws IOException {
        Files.createDirectory(dir);
        Files.createLink(dir.resolve(NAME), live);
    }

    private static int crc(Snapshot snapshot) {
        return snapshot.manifest().files().get(0).crc32c();
    }
}
