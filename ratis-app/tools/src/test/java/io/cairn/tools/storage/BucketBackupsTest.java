package io.cairn.tools.storage;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.snapshot.Manifest.FileSum;
import io.cairn.tools.storage.BackupStore.Added;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks the bucket's contents after each step of an operation. S3BackupIT covers the same against real object stores.
 */
class BucketBackupsTest {
    private static final S3Address ADDRESS = S3Address.parse("s3://bucket/cairn");
    private static final long OTHER_CLUSTER = 0xcd;

    @TempDir
    Path directory;

    private final MemoryBucket bucket = new MemoryBucket();
    private final BucketBackups backups = new BucketBackups(ADDRESS, bucket);
    private final List<String> steps = new ArrayList<>();

    private static BackupName name(long revision) {
        return BackupNames.of(revision, "2026-01-01T00:00:00Z");
    }

    private static String key(long revision, String text) {
        return "cairn/backups/" + name(revision) + "/" + text;
    }

    private static String key(String file) {
        return "cairn/files/" + BucketObjects.objectName(SampleBackups.file(file));
    }

    private Added upload(long revision, String... files) throws IOException {
        return uploadOf(SampleBackups.CLUSTER, revision, files);
    }

    private Added uploadOf(long cluster, long revision, String... files) throws IOException {
        return backups.add(SampleBackups.make(directory, name(revision), cluster, List.of(files)), steps::add);
    }

    private void abandonUpload(long cluster, long revision, String... files) {
        failOn("put", key(revision, "manifest"));
        assertThrows(IOException.class, () -> uploadOf(cluster, revision, files));
        bucket.hook = (verb, key) -> {};
    }

    private void failOn(String failingVerb, String failingKey) {
        bucket.hook = (verb, key) -> {
            if (verb.equals(failingVerb) && key.equals(failingKey)) {
                throw new IOException("HTTP 500");
            }
        };
    }

    /** Runs the action once, before the request with the given verb and key. */
    private void before(String awaitedVerb, String awaitedKey, MemoryBucket.Hook action) {
        bucket.hook = (verb, key) -> {
            if (verb.equals(awaitedVerb) && key.equals(awaitedKey)) {
                bucket.hook = (nextVerb, nextKey) -> {};
                action.before(verb, key);
            }
        };
    }

    private void delete(long... revisions) throws IOException {
        for (long revision : revisions) {
            backups.delete(
                    BackupStore.named(backups.list(), name(revision).text()).orElseThrow(), steps::add);
        }
        backups.deleteLeftovers(Set.of(SampleBackups.CLUSTER), steps::add);
    }

    private void pass(Duration time) {
        bucket.now = bucket.now.plus(time);
    }

    private boolean has(String file) {
        return bucket.keys().contains(key(file));
    }

    /** Asserts which backups are listed, and that each can be restored. */
    private void assertIntact(long... revisions) throws IOException {
        List<StoredBackup> listed = backups.list();
        assertEquals(
                Arrays.stream(revisions)
                        .mapToObj(revision -> name(revision).text())
                        .toList(),
                listed.stream().map(StoredBackup::name).toList());
        for (StoredBackup backup : listed) {
            assertTrue(backup.isGood(), backup.toString());
            Path fetched = backups.fetch(BackupName.parse(backup.name()).orElseThrow(), directory.resolve("fetched"));
            for (FileSum file : backup.files()) {
                assertEquals(file.name(), Files.readString(file.in(fetched)));
            }
        }
    }

    @Test
    void shouldNotCallArchivedObjectsCorrupt() throws IOException {
        upload(1, "a");
        Archive archive = backups.archive(SampleBackups.CLUSTER);
        archive.add(SampleArchive.entries(2, 3));
        List<String> keys = bucket.keys();
        bucket.hook = (verb, key) -> {
            if (verb.equals("read")) {
                throw new ArchivedObjectException("HTTP 403", null);
            }
        };

        assertEquals("archived", backups.list().get(0).condition());
        assertEquals(1, archive.verify(1, 3, () -> false, steps::add));
        assertEquals(keys, bucket.keys());
    }

    @Test
    void shouldUploadAnArchivedFileAgainWithoutCallingItCorrupt() throws IOException {
        upload(1, "a");
        bucket.hook = (verb, key) -> {
            if (key.equals(key("a")) && verb.equals("put")) {
                bucket.hook = (nextVerb, nextKey) -> {};
            } else if (key.equals(key("a")) && verb.equals("read")) {
                throw new ArchivedObjectException("HTTP 403", null);
            }
        };

        assertEquals(1, upload(2, "a").uploadedFiles());

        assertEquals(List.of("uploaded s3://bucket/" + key("a") + " again, because the store had archived it"), steps);
    }

    @Test
    void shouldUploadOnlyWhatIsNewAndReadAllBackBeforeTheManifest() throws IOException {
        assertEquals(2, upload(1, "a.sst", "b.sst").uploadedFiles());
        bucket.requests.clear();

        assertEquals(new Added("s3://bucket/cairn/" + name(2), 1, 8), upload(2, "b.sst", "long.sst"));

        List<String> earlier = bucket.requests.subList(0, bucket.requests.indexOf("put " + key(2, "manifest")));
        for (String key : List.of(key("b.sst"), key("long.sst"), key(2, "state"))) {
            assertTrue(earlier.contains("read " + key), key);
        }
        assertIntact(1, 2);
    }

    @Test
    void shouldIgnoreAnIncompleteUploadAndResumeIt() throws IOException {
        for (String key : List.of(key(1, "intent"), key("a"), key("b"), key(1, "state"), key(1, "manifest"))) {
            failOn("put", key);
            assertThrows(IOException.class, () -> upload(1, "a", "b"));
            assertIntact();
        }
        bucket.hook = (verb, key) -> {};
        assertEquals(0, upload(1, "a", "b").uploadedFiles(), "all were there already");
        assertIntact(1);
    }

    @Test
    void shouldUploadAgainWhatArrivesCorrupt() throws IOException {
        bucket.damages = new HashSet<String>()::add;
        upload(1, "a");
        assertIntact(1);

        bucket.damages = key("b")::equals;
        IOException failure = assertThrows(IOException.class, () -> upload(2, "b"));
        assertTrue(String.valueOf(failure.getMessage()).contains("never read back intact"), failure.toString());
        assertIntact(1);
    }

    @Test
    void shouldRepairASharedFileOfTheRightSize() throws IOException {
        upload(1, "shared");
        bucket.corrupt(key("shared"));

        assertEquals(1, upload(2, "shared").uploadedFiles());

        assertIntact(1, 2);
        assertTrue(steps.get(0).startsWith("repaired s3://bucket/" + key("shared")), steps.toString());
    }

    @Test
    void shouldRepairASharedFileThatTheStoreCannotRead() throws IOException {
        upload(1, "shared");
        bucket.hook = (verb, key) -> {
            if (verb.equals("read") && key.equals(key("shared")) && !bucket.requests.contains("put " + key)) {
                throw new TransientStorageException("HTTP 500", null);
            }
        };
        bucket.requests.clear();

        assertEquals(1, upload(2, "shared").uploadedFiles());
    }

    @Test
    void shouldNotTakeAnOutageForCorruption() throws IOException {
        upload(1, "a");
        StoredBackup backup = backups.list().get(0);
        bucket.hook = (verb, key) -> {
            throw new TransientStorageException("cannot reach", null);
        };
        assertThrows(TransientStorageException.class, () -> backups.check(backup, SampleBackups.file("a")));
    }

    @Test
    void shouldDeleteOnlyFilesThatNoBackupOfAnyClusterHas() throws IOException {
        upload(1, "old", "shared", "inherited");
        upload(2, "shared");
        uploadOf(OTHER_CLUSTER, 3, "inherited");

        delete(1);

        assertIntact(2, 3);
        assertEquals(2 * 4 + 2, bucket.keys().size(), "nothing else is left: " + bucket.keys());
        assertEquals("deleted s3://bucket/cairn/" + name(1), steps.get(0));
        assertTrue(steps.get(1).contains(": 1 files, 3 B"), steps.get(1));
    }

    @Test
    void shouldDeleteNothingThatItCannotProveToBeItsOwn() throws IOException {
        for (String key : List.of(
                "cairn/backups/postgres/monday.sql",
                "cairn/backups/postgres/manifest",
                "cairn/files/contract.pdf",
                key("named-like-ours.sst"),
                key(1, "notes.txt"),
                key(7, "intent"),
                key(8, "state"))) {
            bucket.put(key, new byte[1]);
        }
        for (String nested : List.of("/backups/nested", "/backups", "/files")) {
            new BucketBackups(S3Address.parse(ADDRESS + nested), bucket)
                    .add(SampleBackups.make(directory, name(5), SampleBackups.CLUSTER, List.of("a")), steps::add);
        }
        abandonUpload(OTHER_CLUSTER, 6, "theirs");
        List<String> foreign = bucket.keys();
        upload(1, "a");
        pass(Duration.ofDays(9));
        upload(2, "b");

        delete(1);

        assertTrue(bucket.keys().containsAll(foreign), bucket.keys().toString());
        assertFalse(has("a"));
        assertIntact(2);
    }

    @Test
    void shouldDeleteAnAbandonedUploadAfterADay() throws IOException {
        abandonUpload(SampleBackups.CLUSTER, 1, "abandoned", "reused");
        pass(Duration.ofHours(23));
        upload(2, "reused");
        delete();
        assertTrue(has("abandoned"), "the upload may still run");

        pass(Duration.ofHours(2));
        upload(3, "reused");
        delete();

        assertEquals(2 * 4 + 1, bucket.keys().size(), bucket.keys().toString());
        assertIntact(2, 3);
    }

    @Test
    void shouldFinishAnInterruptedDeletionOfABackupWithoutIntent() throws IOException {
        upload(1, "a", "b");
        bucket.delete(key(1, "intent"));
        failOn("delete", key("b"));
        assertThrows(IOException.class, () -> delete(1));
        bucket.hook = (verb, key) -> {};
        pass(Duration.ofDays(2));
        upload(2, "c");

        new BucketBackups(ADDRESS, bucket).deleteLeftovers(Set.of(SampleBackups.CLUSTER), steps::add);

        assertEquals(4 + 1, bucket.keys().size(), bucket.keys().toString());
    }

    @Test
    void shouldKeepTheFilesOfACorruptManifestAndRepairIt() throws IOException {
        upload(1, "shared");
        upload(2, "shared", "own");
        bucket.corrupt(key(2, "manifest"));
        assertEquals(
                Optional.of("manifest: its checksum does not match"),
                backups.list().get(1).problem());

        delete(1);
        upload(3, "new");

        assertIntact(2, 3);
    }

    @Test
    void shouldDeleteNoFileWhileItCannotKnowWhatABackupNeeds() throws IOException {
        upload(1, "a");
        upload(2, "a", "b");
        bucket.corrupt(key(2, "intent"));
        failOn("read", key(2, "manifest"));
        upload(3, "c");

        delete(1);
        assertTrue(has("a") && has("b"));
        assertTrue(steps.get(1).startsWith("no data files are deleted"), steps.toString());

        delete(2);
        pass(Duration.ofDays(2));
        upload(4, "c");
        delete();
        assertFalse(has("a"));
        assertIntact(3, 4);
    }

    @Test
    void shouldKeepAFileThatAnUploadInProgressReuses() throws IOException {
        upload(1, "a");
        before("put", key(2, "state"), (verb, key) -> delete(1));
        assertEquals(0, upload(2, "a").uploadedFiles());
        assertIntact(2);
    }

    @Test
    void shouldKeepAFileThatAnUploadReusesDuringTheDeletion() throws IOException {
        upload(1, "a", "b");
        before("delete", key("a"), (verb, key) -> uploadOf(OTHER_CLUSTER, 2, "b"));
        delete(1);
        assertIntact(2);
    }

    @Test
    void shouldUploadAgainAFileThatVanishesMeanwhile() throws IOException {
        before("put", key(1, "state"), (verb, key) -> bucket.delete(key("a")));
        upload(1, "a");
        assertIntact(1);
    }

    @Test
    void shouldListABackupWhoseFileIsGoneAsCorrupt() throws IOException {
        upload(1, "a");
        bucket.delete(key("a"));
        assertEquals(Optional.of("a: is missing"), backups.list().get(0).problem());
    }

    @Test
    void shouldFetchTheNewestOrTheOneThatIsNamed() throws IOException {
        assertThrows(IOException.class, () -> RestoreSource.fetch(backups, ADDRESS, directory));
        upload(1, "a", "b");
        upload(2, "b");
        Path fetched = RestoreSource.fetch(backups, ADDRESS, directory.resolve("fetched"))
                .path();
        assertEquals(name(2).text(), DirectoryBackups.name(fetched));
        for (String file : List.of("manifest", "state", "files/b")) {
            assertArrayEquals(
                    Files.readAllBytes(directory.resolve(name(2).text()).resolve(file)),
                    Files.readAllBytes(fetched.resolve(file)));
        }
        S3Address named = S3Address.parse("s3://bucket/cairn/" + name(1));
        RestoreSource other = RestoreSource.fetch(backups, named, directory.resolve("fetched"));
        assertEquals(2, other.highestRevision());
        assertEquals("a", Files.readString(other.path().resolve("files/a")));
        S3Address missing = S3Address.parse("s3://bucket/cairn/" + name(9));
        assertThrows(IOException.class, () -> RestoreSource.fetch(backups, missing, directory));
    }

    @Test
    void shouldFetchANamedBackupAlthoughAnotherCannotBeRead() throws IOException {
        upload(1, "a");
        upload(2, "b");
        bucket.hook = (verb, key) -> {
            if (verb.equals("read") && key.contains(name(2).text())) {
                throw new IOException("access denied");
            }
        };

        S3Address named = S3Address.parse("s3://bucket/cairn/" + name(1));
        assertEquals(
                2,
                RestoreSource.fetch(backups, named, directory.resolve("fetched"))
                        .highestRevision());
    }

    private StoredBackup stored(long revision) throws IOException {
        return BackupStore.named(backups.list(), name(revision).text()).orElseThrow();
    }

    @Test
    void shouldNotCallABackupGoodThatFailedToOpenAlthoughItsChecksumsMatch() throws IOException {
        upload(1, "a");

        Scrub.recordCorruption(backups, name(1).text());
        assertFalse(stored(1).isGood());
        Scrub scrub = new Scrub(backups, backups.list(), bucket.now);
        scrub.rotate(backups.list(), Scrub.BYTES_MIN, backup -> 0);
        scrub.record();
        assertFalse(stored(1).isGood(), "checksums do not clear it");

        Scrub.recordIntact(backups, name(1).text());
        assertTrue(stored(1).isGood());
    }

    @Test
    void shouldNotForgetCorruptionThatDoesNotFitIntoTheRecord() throws IOException {
        String[] files = IntStream.range(10, 30).mapToObj(i -> i + ".sst").toArray(String[]::new);
        upload(1, files);
        Stream.of(files).forEach(file -> bucket.corrupt(key(file)));
        Scrub.recordCorruption(backups, name(1).text());

        upload(2, Arrays.copyOf(files, 16));
        Scrub scrub = new Scrub(backups, backups.list(), bucket.now);
        scrub.trust(stored(2));
        scrub.record();

        assertFalse(stored(1).isGood());
    }
}
