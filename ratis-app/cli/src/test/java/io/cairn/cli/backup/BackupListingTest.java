package io.cairn.cli.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.api.shipping.ShippedFile;
import io.cairn.cli.CommandLineRun;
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
        bucket.upload(
                SampleBackups.make(directory, FIRST, -2, List.of("a", "bcd"), "later x y", "later z"), step -> {});
        bucket.upload(SampleBackups.make(directory, SECOND, 7, List.of("a")), step -> {});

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
    void shouldNameADamagedFileOfTheShippedLog() throws IOException {
        SampleBackups.at(directory, 10, Instant.ofEpochSecond(10));
        LogArchive log = new DirectoryBackups(directory).log(SampleBackups.CLUSTER);
        log.add(SampleLog.entries(11, 12));
        ShippedFile file = log.after(10, last -> true).get(0);
        assertEquals(
                "", CommandLineRun.of("backup", "list", directory.toString()).err());

        log.markDamaged(file);

        String warning =
                CommandLineRun.of("backup", "list", directory.toString()).err();
        assertTrue(warning.contains(file.name() + " is damaged"), warning);
    }

    @Test
    void shouldListADamagedBackupWithItsProblem() throws IOException {
        Path backup = SampleBackups.make(directory, FIRST, 7, List.of("a"));
        for (String file : List.of("files/a", "verified", "state", "manifest")) {
            Files.writeString(backup.resolve(file), "x", StandardOpenOption.APPEND);
            StoredBackup listed = new DirectoryBackups(directory).list().get(0);
            assertFalse(listed.isGood());
            assertTrue(listed.problem().orElseThrow().startsWith(file.replace("files/", "") + ": "), listed.toString());
        }
    }
}
