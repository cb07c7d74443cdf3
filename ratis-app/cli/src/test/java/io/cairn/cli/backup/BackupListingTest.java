package io.cairn.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.archive.ArchiveFile;
import io.cairn.cli.CommandLineRun;
import io.cairn.tools.storage.Archive;
import io.cairn.tools.storage.BackupName;
import io.cairn.tools.storage.BackupNames;
import io.cairn.tools.storage.BackupStore;
import io.cairn.tools.storage.BucketBackups;
import io.cairn.tools.storage.DirectoryBackups;
import io.cairn.tools.storage.MemoryBucket;
import io.cairn.tools.storage.S3Address;
import io.cairn.tools.storage.SampleArchive;
import io.cairn.tools.storage.SampleBackups;
import io.cairn.tools.storage.StoredBackup;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupListingTest {
    private static final BackupName FIRST = BackupNames.of(12, "2026-01-01T00:00:00Z");
    private static final BackupName SECOND = BackupNames.of(13, "2026-01-02T00:00:00Z");

    @TempDir
    Path directory;

    @Test
    void shouldListTheSameInADirectoryAndInABucket() throws IOException {
        BucketBackups bucket = new BucketBackups(S3Address.parse("s3://bucket"), new MemoryBucket());
        bucket.add(SampleBackups.make(directory, FIRST, -2, List.of("a", "bcd"), "later x y", "later z"), step -> {});
        bucket.add(SampleBackups.make(directory, SECOND, 7, List.of("a")), step -> {});

        for (BackupStore store : List.of(bucket, new DirectoryBackups(directory))) {
            List<StoredBackup> backups = store.list();
            assertEquals(
                    List.of(FIRST.text(), SECOND.text()),
                    backups.stream().map(StoredBackup::name).toList());
            StoredBackup first = backups.get(0);
            assertTrue(first.isGood(), first.toString());
            assertEquals(Optional.of(-2L), first.clusterId());
            assertEquals(4, first.manifest().orElseThrow().bytes());
            assertEquals(Optional.of("12"), first.state().value("revision"));
            assertEquals(List.of("x y", "z"), first.state().values("later"));
        }
    }

    @Test
    void shouldNameACorruptFileOfTheArchive() throws IOException {
        SampleBackups.at(directory, 10, Instant.ofEpochSecond(10));
        Archive archive = new DirectoryBackups(directory).archive(SampleBackups.CLUSTER);
        archive.add(SampleArchive.entries(11, 12));
        ArchiveFile file = archive.after(10, last -> true).get(0);
        assertEquals(
                "", CommandLineRun.of("backup", "list", directory.toString()).err());

        archive.markCorrupt(file);

        String warning =
                CommandLineRun.of("backup", "list", directory.toString()).err();
        assertTrue(warning.contains(file.name() + " is corrupt"), warning);
    }

    @Test
    void shouldListACorruptBackupWithItsProblem() throws IOException {
        Path backup = SampleBackups.make(directory, FIRST, 7, List.of("a"));
        for (String file : List.of("files/a", "verified", "state", "manifest")) {
            Files.writeString(backup.resolve(file), "x", StandardOpenOption.APPEND);
            StoredBackup listed = new DirectoryBackups(directory).list().get(0);
            assertFalse(listed.isGood());
            assertTrue(listed.problem().orElseThrow().startsWith(file.replace("files/", "") + ": "), listed.toString());
        }
    }

    @Test
    void shouldPrintTheRangesThatCanBeRestored() throws IOException {
        SampleBackups.at(directory, 50, Instant.ofEpochSecond(50));
        new DirectoryBackups(directory).archive(SampleBackups.CLUSTER).add(SampleArchive.entries(41, 60));

        String list = CommandLineRun.of("backup", "list", directory.toString()).out();

        assertTrue(list.matches("(?s).*\nab +1970-01-01T00:00:50Z +1970-01-01T00:01:00Z +50 +60\n.*"), list);
    }
}
