package io.cairn.tools.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.archive.ArchiveFile;
import io.cairn.common.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArchiveTest {
    private static final Instant NOW = Instant.parse("2026-06-01T12:00:00Z");

    @TempDir
    Path directory;

    private BackupStore store;
    private Archive archive;
    private Path folder;

    @BeforeEach
    void open() {
        store = new DirectoryBackups(directory);
        archive = store.archive(SampleBackups.CLUSTER);
        folder = directory.resolve("log/00000000000000ab");
    }

    /** @param indexes the first and the last index of each file */
    private void archive(long... indexes) throws IOException {
        for (int i = 0; i < indexes.length; i += 2) {
            archive.add(SampleArchive.entries(indexes[i], indexes[i + 1]));
        }
    }

    private void backUp(long... indexes) throws IOException {
        for (long index : indexes) {
            SampleBackups.at(directory, index, Instant.ofEpochSecond(index));
        }
    }

    private List<String> after(long index) throws IOException {
        return archive.after(index, file -> false).stream()
                .map(file -> file.firstIndex() + "-" + file.lastIndex())
                .toList();
    }

    @Test
    void shouldKeepItsFormat() throws IOException {
        archive(7, 8);
        Path file = DurableFiles.list(folder).get(0);
        assertEquals("0000000000000000008_7_8_8000_93830347.log", DirectoryBackups.name(file));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
        assertEquals(
                SampleArchive.entries(7, 8),
                archive.read(archive.after(6, last -> true).get(0)));
    }

    @Test
    void shouldBeginARangeWithABackupAndEndItAtAGap() throws IOException {
        backUp(12, 25, 50, 55, 90);
        archive(1, 10, 11, 20, 21, 30, 41, 52, 53, 60, 62, 70);
        assertEquals(List.of("12-30", "50-60", "90-90"), SampleArchive.ranges(store));
        assertEquals(List.of("11-20", "21-30"), after(12));
        assertEquals(List.of(), after(39));
    }

    @Test
    void shouldJoinTheFilesOfTwoArchivers() throws IOException {
        backUp(10);
        archive(11, 20, 31, 35, 11, 14, 15, 40, 36, 40, 41, 41);
        assertEquals(List.of("10-41"), SampleArchive.ranges(store));
        assertEquals(List.of("11-14", "11-20", "15-40", "41-41"), after(10));
    }

    @Test
    void shouldCountACorruptOrCutFileAsAGapUntilItIsIntactAgain() throws IOException {
        backUp(10);
        archive(11, 20, 21, 30, 31, 40);
        ArchiveFile file = archive.after(20, last -> true).get(0);
        Path path = folder.resolve(file.name());
        byte[] intact = Files.readAllBytes(path);
        byte[] flipped = intact.clone();
        flipped[20] ^= 1;
        for (byte[] damaged : List.of(flipped, Arrays.copyOf(intact, 20))) {
            List<String> problems = new ArrayList<>();
            Files.write(path, damaged);
            assertEquals(3, archive.verify(10, 40, () -> false, problems::add));
            assertEquals(List.of("the archive is corrupt: " + path + ": its checksum does not match"), problems);
            assertEquals(List.of("10-20"), SampleArchive.ranges(store));
            assertEquals(List.of("11-20"), after(10));
            Files.write(path, intact);
            archive.verify(10, 40, () -> false, problems::add);
            assertEquals(List.of("10-40"), SampleArchive.ranges(store));
        }
        Files.delete(path);
        assertEquals(List.of("10-20"), SampleArchive.ranges(store));
        assertThrows(Archive.CorruptArchiveException.class, () -> archive.read(file));
    }

    @Test
    void shouldRejectAFileOfAnotherCluster() throws IOException {
        archive(1, 2);
        Files.move(folder, directory.resolve("log/00000000000000cd"));
        Archive other = store.archive(0xcd);
        ArchiveFile file = other.after(0, last -> true).get(0);
        assertThrows(Archive.CorruptArchiveException.class, () -> other.read(file));
    }

    @Test
    void shouldDeleteOnlyItsOwnFilesAndADayLate() throws IOException {
        archive(1, 10, 11, 20, 21, 30, 31, 40);
        Path foreign = Files.writeString(folder.resolve("0000000000000000005_notes.log"), "mine");
        archive.markCorrupt(archive.after(0, last -> true).get(0));
        assertEquals(0, archive.expire(25, NOW, () -> false));
        assertEquals(0, archive.expire(30, NOW.plus(Duration.ofHours(23)), () -> false));
        assertEquals(2, archive.expire(30, NOW.plus(Duration.ofHours(24)), () -> false));
        assertEquals(List.of("21-30", "31-40"), after(20));
        assertEquals(1, archive.expire(30, NOW.plus(Duration.ofHours(47)), () -> false));
        assertEquals(2, DurableFiles.list(folder).size(), "the last file and the foreign one");
        archive.deleteAll();
        assertEquals(List.of(foreign), DurableFiles.list(folder));
    }

    @Test
    @Tag("thorough")
    void shouldListOnlyWhatItNeedsOfManyFiles() throws IOException {
        MemoryBucket bucket = new MemoryBucket();
        BucketBackups backups = new BucketBackups(S3Address.parse("s3://bucket/prod"), bucket);
        backups.add(SampleBackups.at(directory, 10, NOW), step -> {});
        archive = backups.archive(SampleBackups.CLUSTER);
        for (long index = 11; index <= 30_000; index++) {
            archive(index, index);
        }
        assertEquals(10, after(29_990).size());
        archive.expire(20, NOW, () -> false);
        assertEquals(21, bucket.scanned);
        bucket.hook = (verb, key) -> assertTrue(verb.equals("list") || !key.contains("/log/"), key);
        assertEquals(List.of("10-30000"), SampleArchive.ranges(backups));
    }
}
