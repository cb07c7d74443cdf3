package io.cairn.tools.backup;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import io.cairn.api.admin.CommittedEntries;
import io.cairn.api.archive.ArchiveFile;
import io.cairn.client.CairnException;
import io.cairn.client.CairnException.Applied;
import io.cairn.client.CairnException.Kind;
import io.cairn.common.concurrent.Clock;
import io.cairn.tools.storage.Archive;
import io.cairn.tools.storage.BucketBackups;
import io.cairn.tools.storage.MemoryBucket;
import io.cairn.tools.storage.S3Address;
import io.cairn.tools.storage.SampleArchive;
import io.cairn.tools.storage.SampleBackups;
import io.cairn.tools.storage.TransientStorageException;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the archiver against two peers in simulated time. */
class ArchiverTest implements Clock {
    private static final int PAGE_ENTRIES = 100;

    @TempDir
    Path directory;

    private final MemoryBucket bucket = new MemoryBucket();
    private final BucketBackups store = new BucketBackups(S3Address.parse("s3://bucket"), bucket);
    private final List<String> steps = new ArrayList<>();
    private final Set<String> hanging = new HashSet<>();
    private final Map<String, Long> purged = new HashMap<>(Map.of("a", 0L, "b", 0L));
    private long clusterId = SampleBackups.CLUSTER;
    private long last = 10;
    private int entryBytes;
    private boolean hasKeys = true;
    private boolean down;
    private long source;

    /** The index from which the peers return different entries than before. */
    private long rewrittenFrom = Long.MAX_VALUE;

    private Optional<Duration> age = Optional.empty();
    private long nanos;
    private Archiver archiver;
    private long reportedIndex;

    @Override
    public long nanoTime() {
        return nanos;
    }

    @Override
    public long currentTimeMillis() {
        return 0;
    }

    private byte[] read(String peer, long cluster, long firstIndex, Archiver.Progress progress, Duration timeout) {
        if (down) {
            throw new CairnException(Kind.UNAVAILABLE, Applied.NO, peer + " is down", null);
        }
        if (hanging.contains(peer)) {
            nanos += timeout.toNanos();
            throw new CairnException(Kind.TIMEOUT, Applied.NO, peer + " hangs", null);
        }
        age = progress.age();
        reportedIndex = progress.index();
        long first = Math.max(firstIndex, purged.get(peer) + 1);
        CommittedEntries.Builder page =
                SampleArchive.entries(first, Math.min(last, first + PAGE_ENTRIES - 1)).toBuilder();
        if (entryBytes > 0) {
            page.getEntriesBuilderList().forEach(entry -> entry.setCommands(ByteString.copyFrom(new byte[entryBytes])));
        }
        for (int i = (int) Math.min(page.getEntriesCount(), Math.max(0, rewrittenFrom - first));
                i < page.getEntriesCount();
                i++) {
            page.getEntriesBuilder(i).setCommands(ByteString.copyFromUtf8("other"));
        }
        if (cluster != clusterId) {
            page.clear();
        }
        return page.setClusterId(clusterId)
                .setSource(source)
                .setStateIndex(last)
                .setRevision(hasKeys ? last : 10)
                .build()
                .toByteArray();
    }

    @BeforeEach
    void start() throws IOException {
        archiver = newArchiver();
        backUp();
        run(1, 0);
    }

    private Archiver newArchiver() {
        Archiver next = new Archiver(new PeerEntries(List.of("a", "b"), this::read), store, this, steps::add);
        next.backedUp(clusterId, 10);
        return next;
    }

    private void backUp() throws IOException {
        store.add(SampleBackups.at(directory, last, Instant.ofEpochSecond(last)), step -> {});
        archiver.backedUp(clusterId, last);
    }

    /** Runs the archiver while the cluster commits entries. */
    private void run(int seconds, int entriesPerPoll) {
        long end = nanos + Duration.ofSeconds(seconds).toNanos();
        while (nanos < end) {
            last += entriesPerPoll;
            boolean more = true;
            while (more) {
                more = archiver.step();
            }
            nanos += Archiver.POLL_INTERVAL.toNanos();
        }
    }

    private List<ArchiveFile> files() throws IOException {
        return store.archive(clusterId).after(10, file -> false);
    }

    private long lines(String part) {
        return steps.stream().filter(step -> step.contains(part)).count();
    }

    @Test
    void shouldWriteAFileEveryTwoSecondsAndNoneWhileIdle() throws IOException {
        run(20, 3);
        run(3600, 0);
        assertEquals(11, files().size());
        assertEquals(List.of("10-130"), SampleArchive.ranges(store));
        assertEquals(
                SampleArchive.entries(14, 25).getEntriesList(),
                store.archive(clusterId).read(files().get(1)).getEntriesList());
        assertEquals(Optional.of(Archiver.POLL_INTERVAL), age);
    }

    @Test
    void shouldReportWhatItHasStoredAndNotWhatItHasRead() throws IOException {
        run(4, 1);

        assertEquals(files().get(files().size() - 1).lastIndex(), reportedIndex);
        assertTrue(reportedIndex < last - 1);
    }

    @Test
    void shouldStayWithinFourSecondsWhenAPeerHangs() {
        run(5, 1);
        hanging.add("a");
        for (int i = 0; i < 10; i++) {
            run(1, 1);
            assertTrue(age.orElseThrow().toMillis() <= 4000, age.toString());
        }
    }

    @Test
    void shouldNotWaitLongerForAPeerAfterAnOutage() {
        down = true;
        run(60, 0);
        down = false;
        hanging.add("a");
        long began = nanos;

        archiver.step();

        assertEquals(PeerEntries.TIMEOUT_MIN.toNanos(), nanos - began);
    }

    @Test
    void shouldStoreWhatItHasReadWhenTheClusterIsGone() throws IOException {
        run(1, 1);
        assertEquals(List.of("10-11"), SampleArchive.ranges(store));
        hanging.addAll(List.of("a", "b"));
        run(30, 0);
        assertEquals(List.of("10-12"), SampleArchive.ranges(store));
        assertEquals(1, lines("cannot archive the Raft log"), steps.toString());
    }

    @Test
    void shouldContinueAfterARestartAndAlongsideAnotherArchiver() throws IOException {
        run(3, 1);
        Archiver first = archiver;
        archiver = newArchiver();
        run(3, 1);
        assertEquals(16, files().get(2).firstIndex(), "it begins where the files end");
        archiver = first;
        run(3, 0);
        assertEquals(List.of("10-22"), SampleArchive.ranges(store));
        assertFalse(archiver.needsBackup());
    }

    @Test
    void shouldTurnToAPeerThatStillHasTheEntries() throws IOException {
        last = 50;
        purged.put("a", 40L);
        run(3, 0);
        assertEquals(List.of("10-50"), SampleArchive.ranges(store));
    }

    @Test
    void shouldRequestABackupAndShowTheGapAfterTheBucketWasUnavailableForAnHour() throws IOException {
        entryBytes = 10_000;
        bucket.hook = (verb, key) -> {
            throw new TransientStorageException("the bucket is away", null);
        };
        run(60, 10);
        bucket.hook = (verb, key) -> {};
        nanos += Duration.ofHours(1).toNanos();
        last = 5000;
        purged.replaceAll((peer, index) -> 4990L);
        run(5, 1);
        assertEquals(1, lines("entries 851 to 4990 were purged"), steps.toString());
        assertTrue(archiver.needsBackup());
        assertTrue(age.orElseThrow().toHours() >= 1, "nothing after the gap can be restored yet");
        backUp();
        run(5, 1);
        run(3, 0);
        assertFalse(archiver.needsBackup());
        assertEquals(List.of("10-850", "5010-5020"), SampleArchive.ranges(store));
        assertEquals(Optional.of(Archiver.POLL_INTERVAL), age);
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing", "damaged", "backup"})
    void shouldRequestABackupWhenWhatItHasArchivedIsLost(String loss) throws IOException {
        run(10, 1);
        archiver.audit(store);
        assertFalse(archiver.needsBackup());
        Archive archive = store.archive(clusterId);
        switch (loss) {
            case "missing" ->
                archive.store()
                        .deleteFile(Archive.directory(archive.clusterId())
                                + files().get(1).name());
            case "damaged" -> archive.markCorrupt(files().get(1));
            default -> store.delete(store.list().get(0), step -> {});
        }

        archiver.audit(store);
        run(60, 1);
        archiver.audit(store);

        assertTrue(archiver.needsBackup());
        assertEquals(1, lines(loss.equals("backup") ? "no backup is left" : "is missing or corrupt"), steps.toString());
        assertTrue(age.orElseThrow().toSeconds() >= 59, "its metric shows the gap");
        backUp();
        run(3, 1);
        run(3, 0);
        archiver.audit(store);
        assertFalse(archiver.needsBackup());
        assertEquals(Optional.of(Archiver.POLL_INTERVAL), age);
    }

    @Test
    void shouldShipTheEntriesOfACorruptFileAgainAfterARestart() throws IOException {
        run(10, 1);
        store.archive(clusterId).markCorrupt(files().get(1));
        assertEquals(List.of("10-11"), SampleArchive.ranges(store));

        archiver = newArchiver();
        run(3, 0);

        assertEquals(List.of("10-30"), SampleArchive.ranges(store));
    }

    @Test
    void shouldWaitUpToTwelveSecondsForEachPeerWhileAllHang() {
        hanging.addAll(List.of("a", "b"));
        List<Long> millis = new ArrayList<>();
        for (int i = 0; i < 5; i++) {
            long began = nanos;
            archiver.step();
            millis.add(Duration.ofNanos(nanos - began).toMillis() / hanging.size());
        }

        assertEquals(List.of(1500L, 3000L, 6000L, 12_000L, 12_000L), millis);
    }

    @Test
    void shouldSplitABacklogIntoFilesOfBoundedSize() throws IOException {
        entryBytes = 10_000;
        last = 2010;
        run(3, 0);
        for (ArchiveFile file : files()) {
            assertTrue(file.lastIndex() - file.firstIndex() < 900, file.name());
            assertTrue(file.revision() <= file.lastIndex(), file.name());
        }
        assertEquals(List.of("10-2010"), SampleArchive.ranges(store));
    }

    @Test
    void shouldFollowARestoredClusterIntoItsOwnFolder() throws IOException {
        run(1, 1);
        clusterId++;
        run(3, 1);
        assertEquals(List.of("10-12"), SampleArchive.ranges(store));
        assertFalse(files().isEmpty());
        assertEquals(Optional.empty(), age, "it has no backup yet");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldNeverAppendTheLogOfAClusterThatStartedAgainWithoutItsData(boolean keys) throws IOException {
        hasKeys = keys;
        run(3, 5);
        run(3, 0);
        last = 2;
        run(30, 5);
        assertEquals(40, files().get(files().size() - 1).lastIndex());
        assertEquals(1, lines("has restarted without its data"), steps.toString());
        assertThrows(IOException.class, archiver::requireSameCluster);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldNeverSpliceInTheHistoryOfAPeerThatWasSetBackAndIsAheadAgain(boolean restarts) throws IOException {
        run(3, 5);
        source++;
        run(3, 0);
        assertEquals(List.of("10-40"), SampleArchive.ranges(store));

        source++;
        rewrittenFrom = 30;
        last = 60;
        archiver = restarts ? newArchiver() : archiver;
        run(30, 5);

        assertEquals(List.of("10-40"), SampleArchive.ranges(store));
        assertEquals(1, lines("or from an older copy of it"), steps.toString());
    }
}
