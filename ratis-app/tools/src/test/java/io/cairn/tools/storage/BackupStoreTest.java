package io.cairn.tools.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.DurableFiles;
import io.cairn.tools.ToolException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupStoreTest {
    private static final BackupName FIRST = BackupNames.of(1, "2026-01-01T00:00:00Z");
    private static final BackupName SECOND = BackupNames.of(2, "2025-01-01T00:00:00Z");

    @TempDir
    Path directory;

    private final List<String> steps = new ArrayList<>();

    private Path make(String name, Duration ago) throws IOException {
        Path made = Files.createDirectories(directory.resolve(name).resolve("files"));
        Files.createFile(made.resolve("content"));
        FileTime modified = FileTime.from(Instant.now().minus(ago));
        return Files.setLastModifiedTime(made.getParent(), modified);
    }

    private Path backup(BackupName name, String... files) throws IOException {
        return SampleBackups.make(directory, name, SampleBackups.CLUSTER, List.of(files));
    }

    @Test
    void shouldListOnlyBackups() throws IOException {
        Files.move(backup(SECOND, "a"), directory.resolve("before-upgrade"));
        Files.delete(backup(FIRST, "a").resolve("verified"));
        Files.createFile(make("photos", Duration.ZERO).resolve("manifest"));

        List<StoredBackup> listed = new DirectoryBackups(directory).list();

        assertEquals(
                List.of(FIRST.text(), "before-upgrade"),
                listed.stream().map(StoredBackup::name).toList());
        assertFalse(listed.get(0).isGood(), "it was never verified");
        assertFalse(listed.get(1).belongsTo(SampleBackups.CLUSTER), "it was set apart");
    }

    /** Uses a symbolic link loop, because permissions do not restrict root. */
    @Test
    void shouldNeitherSkipNorExpireAnInaccessibleBackup() throws IOException {
        backup(FIRST, "a");
        Path loop = directory.resolve(SECOND.text());
        Files.createSymbolicLink(loop, loop);

        IOException failure = assertThrows(IOException.class, () -> RestoreSource.local(directory));

        assertTrue(failure.getMessage().contains("cannot be read: " + loop), failure.getMessage());
        BackupInventory backups = BackupInventory.of(new DirectoryBackups(directory), SampleBackups.CLUSTER);
        assertEquals(backups.all().subList(0, 1), backups.outdated(all -> all, Instant.MAX));
    }

    @Test
    void shouldNotTreatAnInaccessibleArchiveAsEmpty() throws IOException {
        Archive archive = new DirectoryBackups(directory).archive(SampleBackups.CLUSTER);
        Path log = Files.createFile(directory.resolve(Archive.ROOT));
        assertEquals(List.of(), archive.after(0, file -> false));

        Files.delete(log);
        Files.createSymbolicLink(log, log);

        assertThrows(IOException.class, () -> archive.after(0, file -> false));
    }

    @Test
    void shouldDeleteOnlyWhatKilledProcessesLeftBehindADayAgo() throws IOException {
        Duration old = Duration.ofHours(25);
        List<Path> abandoned = List.of(
                make(".saving-1-2", old), make(".cairn-scratch-7", old), make(".deleting-" + FIRST + "-123", old));
        List<Path> others = List.of(
                make(".saving-3-4", Duration.ofHours(20)),
                make("photos", old),
                make(".saving-photos", old),
                make(".deleting-photos-20260101", old),
                make(SECOND.text(), old));

        new DirectoryBackups(directory).deleteLeftovers(Set.of(SampleBackups.CLUSTER), steps::add);

        abandoned.forEach(path -> assertFalse(Files.exists(path), path.toString()));
        others.forEach(path -> assertTrue(Files.exists(path), path.toString()));
        assertEquals(abandoned.size(), steps.size(), steps.toString());
    }

    @Test
    void shouldNotDeleteAForeignFileInABackup() throws IOException {
        Path notes = Files.createFile(backup(FIRST, "a").resolve("files/notes.txt"));
        DirectoryBackups store = new DirectoryBackups(directory);
        assertEquals(
                Optional.of("files/notes.txt: is not in the manifest"),
                store.list().get(0).problem());

        assertFalse(store.delete(store.list().get(0), steps::add));
        assertTrue(steps.get(0).endsWith("move it elsewhere"), steps.get(0));

        Files.move(notes, directory.resolve("notes.txt"));
        assertTrue(store.delete(store.list().get(0), steps::add));
        assertEquals(List.of(directory.resolve("notes.txt")), DurableFiles.list(directory));
    }

    @Test
    void shouldRepairAllBackupsThatShareAFileWhichThePeerSentAgain() throws IOException {
        Path first = backup(FIRST, "shared").resolve("files/shared");
        Path second = backup(SECOND, "shared").resolve("files/shared");
        Files.delete(second);
        Files.writeString(Files.createLink(second, first), "SHARED");
        Path third = backup(BackupNames.of(3, "2026-01-02T00:00:00Z"), "shared");

        new DirectoryBackups(directory).add(third, steps::add);

        assertEquals(List.of("shared", "shared"), List.of(Files.readString(first), Files.readString(second)));
        assertEquals(2, steps.size(), steps.toString());
        assertEquals(3, DurableFiles.list(directory).size());
    }

    @Test
    void shouldNotUseAForeignDirectoryForStaging() throws IOException {
        Path theirs = make("bucket", Duration.ZERO).resolve("files/content");
        try (StagingDirectory staging = StagingDirectory.toUpload(directory, S3Address.parse("s3://bucket"))) {
            Path notes = Files.createFile(staging.path().resolve("notes.txt"));
            staging.clear();
            assertTrue(Files.exists(theirs) && Files.exists(notes));
        }
    }

    @Test
    void shouldStageForOneProcessAtATime() throws IOException {
        S3Address address = S3Address.parse("s3://bucket/a/b/");
        try (StagingDirectory staging = StagingDirectory.toUpload(directory, address)) {
            assertEquals(directory.toAbsolutePath().resolve("cairn-staging-bucket_a_b"), staging.path());
            assertThrows(IOException.class, () -> StagingDirectory.toUpload(directory, address));
        }
    }

    @Test
    void shouldKeepOnlyTheLastStagedBackup() throws IOException {
        S3Address address = S3Address.parse("s3://bucket/a/b/");
        try (StagingDirectory staging = StagingDirectory.toUpload(directory, address)) {
            for (String name : List.of(FIRST.text(), SECOND.text(), ".saving-1-2")) {
                Files.createDirectories(staging.path().resolve(name).resolve("files"));
            }
        }
        try (StagingDirectory staging = StagingDirectory.toUpload(directory, address);
                StagingDirectory fetched = StagingDirectory.toFetch(directory, address)) {
            assertFalse(Files.exists(staging.path().resolve(FIRST.text())));
            assertFalse(Files.exists(staging.path().resolve(".saving-1-2")));
            assertTrue(Files.exists(staging.path().resolve(SECOND.text())));
            Files.createDirectories(fetched.path().resolve(FIRST.text()));
            fetched.clear();
            assertFalse(Files.exists(fetched.path().resolve(FIRST.text())));
        }
    }

    @Test
    void shouldReadAddresses() {
        assertEquals(new S3Address("bucket", "", Optional.empty()), S3Address.parse("s3://bucket"));
        assertEquals(new S3Address("bucket", "", Optional.empty()), S3Address.parse("s3://bucket/"));
        assertEquals(new S3Address("my.bucket", "a/b/", Optional.empty()), S3Address.parse("s3://my.bucket//a/b/"));
        assertEquals(new S3Address("bucket", "a/", Optional.of(FIRST)), S3Address.parse("s3://bucket/a/" + FIRST));
        assertEquals(new S3Address("bucket", "", Optional.of(FIRST)), S3Address.parse("s3://bucket/" + FIRST));
        for (String wrong : List.of("s3://", "s3:///a", "s3://Bucket/a", "s3:/bucket")) {
            assertThrows(ToolException.class, () -> S3Address.parse(wrong), wrong);
        }
        assertTrue(S3Address.is("s3://"));
        assertFalse(S3Address.is("/srv/s3://"));
    }

    @Test
    void shouldReadNamesOfBackupsOnly() {
        assertEquals(Optional.of(FIRST), BackupName.parse(FIRST.text()));
        for (String other : List.of(
                "",
                "photos",
                "0000000000000000001_20260101T000000Z",
                FIRST + "x",
                "0000000000000000001_20261301T000000.000Z",
                "9999999999999999999_20260101T000000.000Z")) {
            assertEquals(Optional.empty(), BackupName.parse(other), other);
        }
    }
}
