package io.cairn.cli.backup;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.cli.backup.BackupTarget.Added;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The bucket's contents at each step. scripts/test/backup.sh covers the same against a real object store. */
class BucketBackupsTest {
    private static final S3Address ADDRESS = S3Address.parse("s3://bucket/cairn");

    @TempDir
    Path folder;

    private final MemoryBucket bucket = new MemoryBucket();
    private final BucketBackups backups = new BucketBackups(ADDRESS, bucket);

    /** Creates a backup folder in which each file contains its own name. */
    private Path backup(long revision, String... files) throws IOException {
        return SampleBackups.make(
                folder, BackupNames.of(revision, "2026-01-01T00:00:00Z"), SampleBackups.CLUSTER, List.of(files));
    }

    private static BackupName name(Path backup) {
        return BackupName.parse(backup.getFileName().toString()).orElseThrow();
    }

    @Test
    void shouldUploadOnlyWhatIsNewAndTheManifestLast() throws IOException {
        assertEquals(2, backups.upload(backup(1, "a.sst", "b.sst")).uploadedFiles());
        bucket.puts.clear();
        Path second = backup(2, "b.sst", "long.sst");
        assertEquals(new Added("s3://bucket/cairn/" + second.getFileName(), 1, 8), backups.upload(second));
        assertEquals(4, bucket.puts.size());
        assertTrue(bucket.puts.get(0).startsWith("cairn/files/")
                && bucket.puts.get(0).endsWith("-8-long.sst"));
        assertEquals("cairn/backups/" + second.getFileName() + "/manifest", bucket.puts.get(3));
        assertEquals(2, backups.good().size());
    }

    @Test
    void shouldNotCountWhatIsNotCompleteAndGoOnWhereItStopped() throws IOException {
        Path backup = backup(1, "a", "b", "c");
        for (int puts : List.of(1, 1, 1, 2)) {
            bucket.putsLeft = puts;
            assertThrows(IOException.class, () -> backups.upload(backup));
            assertEquals(List.of(), backups.good(), "with " + bucket.keys());
        }
        bucket.putsLeft = 3;
        assertEquals(0, backups.upload(backup).uploadedFiles(), "all were there already");
        assertEquals(List.of(name(backup)), backups.good());
    }

    @Test
    void shouldNotUploadAFileThatWasDamaged() throws IOException {
        Path backup = backup(1, "a.sst");
        Files.writeString(backup.resolve("files/a.sst"), "A.sst");
        assertThrows(IOException.class, () -> backups.upload(backup));
        assertEquals(List.of(), backups.good());
    }

    @Test
    void shouldDeleteFilesThatNoBackupHasOnceTheyAreOld() throws IOException {
        Path first = backup(1, "old", "shared");
        backups.upload(first);
        bucket.now = bucket.now.plus(Duration.ofHours(23));
        Path second = backup(2, "shared", "new");
        backups.upload(second);
        backups.delete(List.of(name(first)));
        assertEquals(List.of(name(second)), backups.good());
        assertTrue(hasFile("-old"), "it may belong to a backup that is being uploaded");
        bucket.now = bucket.now.plus(Duration.ofHours(2));
        backups.upload(backup(3, "newer"));
        backups.delete(List.of());
        assertFalse(hasFile("-old"));
        assertTrue(hasFile("-shared"), "older than a day, but the second backup has it");
        assertEquals(2 * 3 + 3, bucket.keys().size(), "nothing else is left: " + bucket.keys());
    }

    private boolean hasFile(String end) {
        return bucket.keys().stream().anyMatch(key -> key.endsWith(end));
    }

    @Test
    void shouldDeleteNothingWhileItCannotReadWhatIsUsed() throws IOException {
        Path first = backup(1, "a");
        backups.upload(first);
        bucket.now = bucket.now.plus(Duration.ofDays(3));
        backups.upload(backup(2, "b"));
        bucket.corrupt("cairn/backups/" + first.getFileName() + "/manifest");
        assertThrows(IOException.class, () -> backups.delete(List.of()));
        assertTrue(hasFile("-a"));
    }

    /** Another schedule with the same target deletes files that this backup depends on. */
    @Test
    void shouldNotCountABackupWhoseFilesVanishMeanwhile() throws IOException {
        Path backup = backup(1, "a");
        MemoryBucket shared = new MemoryBucket() {
            @Override
            public void put(String key, Path file, int crc32c) throws IOException {
                super.put(key, file, crc32c);
                if (key.endsWith("/state")) {
                    delete(keys().stream().filter(other -> other.endsWith("-a")).toList());
                }
            }
        };
        BucketBackups disturbed = new BucketBackups(ADDRESS, shared);
        assertThrows(IOException.class, () -> disturbed.upload(backup));
        assertEquals(List.of(), disturbed.good());
    }

    @Test
    void shouldFetchTheNewestOrTheOneThatIsNamed() throws IOException {
        assertThrows(IOException.class, () -> RestoreSource.fetch(backups, ADDRESS, folder));
        Path first = backup(1, "a", "b");
        backups.upload(first);
        Path second = backup(2, "b");
        backups.upload(second);
        Path fetched =
                RestoreSource.fetch(backups, ADDRESS, folder.resolve("fetched")).path();
        assertEquals(second.getFileName(), fetched.getFileName());
        for (String file : List.of("manifest", "state", "verified", "files/b")) {
            assertArrayEquals(Files.readAllBytes(second.resolve(file)), Files.readAllBytes(fetched.resolve(file)));
        }
        S3Address named = S3Address.parse("s3://bucket/cairn/" + first.getFileName());
        RestoreSource other = RestoreSource.fetch(backups, named, folder.resolve("fetched"));
        assertEquals(2, other.highestRevision());
        assertEquals("a", Files.readString(other.path().resolve("files/a")));
        S3Address missing = S3Address.parse("s3://bucket/cairn/" + BackupNames.of(9, "2026-01-01T00:00:00Z"));
        assertThrows(IOException.class, () -> RestoreSource.fetch(backups, missing, folder));
    }
}
