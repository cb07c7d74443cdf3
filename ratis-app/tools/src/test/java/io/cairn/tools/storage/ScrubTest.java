package io.cairn.tools.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ScrubTest {
    private static final Instant START = Instant.parse("2026-06-01T12:00:00Z");

    @TempDir
    Path directory;

    private final MemoryBucket bucket = new MemoryBucket();
    private final BucketBackups store = new BucketBackups(S3Address.parse("s3://bucket"), bucket);
    private Instant now = START;

    private void upload(long cluster, long revision, String... files) throws IOException {
        store.add(SampleBackups.make(directory, BackupNames.of(revision, now), cluster, List.of(files)), step -> {});
        now = now.plusSeconds(1);
    }

    private static String key(String file) {
        return "files/" + BucketObjects.objectName(SampleBackups.file(file));
    }

    /**
     * Runs one scrub round as a new process would, with a budget for one backup. Returns the names of the files read.
     */
    private List<String> round() throws IOException {
        now = now.plusSeconds(1);
        List<StoredBackup> all = store.list();
        bucket.requests.clear();
        Scrub scrub = new Scrub(store, all, now);
        scrub.rotate(all.stream().filter(backup -> backup.belongsTo(1)).toList(), 1, backup -> 0);
        scrub.record();
        return bucket.requests.stream()
                .filter(request -> request.startsWith("read files/"))
                .map(request -> request.substring(request.lastIndexOf('-') + 1))
                .toList();
    }

    private List<Boolean> good() throws IOException {
        return store.list().stream().map(StoredBackup::isGood).toList();
    }

    @Test
    void shouldReadAllBackupsInTurn() throws IOException {
        upload(1, 1, "a");
        upload(1, 2, "b");
        upload(1, 3, "c");
        for (String file : List.of("a", "b", "c", "a")) {
            assertEquals(List.of(file), round());
        }
        assertEquals(Optional.of(now), store.list().get(0).verified());
    }

    @Test
    void shouldNotExemptABackupThatWasVerifiedInTheFuture() throws IOException {
        upload(1, 1, "a");
        now = START.plus(Duration.ofDays(999));
        upload(1, 2, "b");
        now = START;
        assertEquals(List.of("b"), round());
    }

    @Test
    void shouldReportEveryBackupThatNeedsACorruptFileUntilItIsRepaired() throws IOException {
        upload(1, 1, "a", "shared");
        upload(1, 2, "b");
        upload(2, 3, "shared");
        bucket.corrupt(key("shared"));

        round();
        assertEquals(List.of(false, true, false), good());
        assertEquals(Optional.of(START), store.list().get(0).verified());
        assertTrue(store.list().get(2).problem().orElseThrow().startsWith("shared: has CRC32C "));

        bucket.corrupt(key("shared"));
        assertEquals(List.of("b", "shared"), round(), "the corrupt one does not hold up the rotation");
        assertEquals(List.of(true, true, true), good());
    }

    @Test
    void shouldRewriteACorruptRecord() throws IOException {
        upload(1, 1, "a");
        upload(1, 2, "b");
        bucket.corrupt("backups/" + store.list().get(1).name() + "/verified");
        assertEquals(List.of(true, false), good());

        round();

        assertEquals(List.of(true, true), good());
    }

    @Test
    void shouldKeepTheRecordSmallEnoughForARestore() {
        Map<String, String> problems = new TreeMap<>();
        for (int i = 0; i < 1000; i++) {
            problems.put("%064d".formatted(i), "cannot\nbe read: ü".repeat(100));
        }
        byte[] text = new ScrubRecord(Optional.of(START), Optional.of(START.plusSeconds(1)), problems).encode();
        assertTrue(text.length <= 4096, text.length + " bytes");
        assertFalse(
                ScrubRecord.of(BackupText.decode(text).orElseThrow()).problems().isEmpty());
    }
}
