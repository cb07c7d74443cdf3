package io.cairn.consensus.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.DurableFiles;
import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.common.snapshot.CorruptSnapshotException;
import io.cairn.consensus.SnapshotControl.SnapshotResult;
import io.cairn.consensus.SnapshotFailure;
import io.cairn.consensus.UnavailableException;
import io.cairn.consensus.apply.AppliedEntries;
import io.cairn.consensus.ratis.RatisLog;
import io.cairn.consensus.ratis.storage.Warnings;
import io.cairn.store.model.Configuration.Participant;
import io.cairn.store.model.EntryId;
import io.cairn.store.snapshot.Snapshot;
import io.cairn.store.snapshot.SnapshotStore;
import io.cairn.testkit.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests when snapshots of a real store are taken. The segment files hold no entries. Each put is a 100-byte batch. */
class SnapshotterTest {
    private static final long NEVER = 1L << 40;
    private static final Duration NOT_TODAY = Duration.ofDays(1);

    /** With this limit, a snapshot is urgent at 7.5 segments and the Raft log is full at 8. */
    private static final long LOG_MAX = 10 * RatisLog.SEGMENT_BYTES;

    /** Spans several polls, even of an idle peer. */
    private static final Duration A_WHILE = Duration.ofSeconds(2);

    private final SimulatedTime time = new SimulatedTime();

    @TempDir
    Path directory;

    private final List<String> stops = new ArrayList<>();
    private AppliedEntries entries;
    private SnapshotStore snapshots;
    private RaftLogOnDisk raftLog;
    private SnapshotSchedule schedule;
    private Snapshotter snapshotter;
    private SnapshotAdmin admin;
    private Runnable duringSnapshot = () -> {};
    private List<RaftLogHolds.Hold> holds = List.of();
    private final List<Long> maxDelays = new ArrayList<>();
    private final AlwaysMine turns = new AlwaysMine();
    private final ArchiveHolds archive = new ArchiveHolds(() -> holds, () -> false, time);
    private boolean hasMajority = true;
    private long replicated = Long.MAX_VALUE;

    private final class Others implements SnapshotAdmin.Cluster {
        @Override
        public CompletableFuture<?> tick() {
            if (!hasMajority) {
                return new CompletableFuture<>();
            }
            entries.put();
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public boolean isReplicated(long index) {
            return index <= replicated;
        }
    }

    @BeforeEach
    void open() throws IOException {
        entries = new AppliedEntries(directory);
        entries.configuration(List.of(new Participant(1, "1", true), new Participant(2, "2", true)));
        snapshots = SnapshotStore.open(directory.resolve("snapshots"), 2);
        raftLog = new RaftLogOnDisk(directory.resolve("log"), entries.progress());
    }

    @AfterEach
    void close() {
        snapshotter.halt();
        entries.close();
    }

    private void start(long everyBytes, long everyEntries, Duration every) {
        SnapshotPolicy policy =
                new SnapshotPolicy(LOG_MAX, RatisLog.SEGMENT_BYTES, Long.MAX_VALUE, everyBytes, everyEntries, every);
        schedule = new SnapshotSchedule(policy, entries.progress().lastIncluded(), turns, archive, time);
        LocalState state = new LocalState(entries.store(), entries.progress(), snapshots, this::clusterId, null, null);
        snapshotter = new Snapshotter(
                state,
                raftLog,
                schedule,
                maxDelays::add,
                (what, cause) -> stops.add(what),
                time,
                new InlineScheduler(time));
        admin = new SnapshotAdmin(state, raftLog, schedule, snapshotter, archive, new Others(), time);
        snapshotter.start();
    }

    /** Called in the middle of taking a snapshot. */
    private long clusterId() {
        duringSnapshot.run();
        return 9;
    }

    private long newest() {
        return snapshots.newestIndex();
    }

    private void assertNewestAfterAWhile(long index) {
        time.advance(A_WHILE);
        assertEquals(index, newest());
    }

    private void assertAfterAWhile(String what, BooleanSupplier condition) {
        time.advance(A_WHILE);
        assertTrue(condition.getAsBoolean(), what);
    }

    private Snapshot taken() throws Exception {
        for (int i = 0; i < 20; i++) {
            entries.put();
        }
        start(NEVER, NEVER, NOT_TODAY);
        admin.create().get(60, TimeUnit.SECONDS);
        return snapshots.newest();
    }

    /** The peer believes that it has applied more than the checkpoint holds, as after an incomplete flush. */
    @Test
    void shouldTakeNoSnapshotThatItsCheckpointDoesNotCover() {
        entries.put();
        start(NEVER, NEVER, NOT_TODAY);
        entries.progress().installed(new EntryId(1, entries.store().lastEntry().index() + 1));

        assertThrows(IOException.class, snapshotter::take);

        assertEquals(List.of(), snapshots.list());
    }

    @Test
    void shouldReplaceACorruptSnapshot() throws Exception {
        Snapshot bad = taken();
        snapshotter.corruptionFound(bad, new CorruptSnapshotException("000009.sst", "differs"));
        assertAfterAWhile("another one", () -> snapshots.newest() != null && snapshots.newest() != bad);
        assertEquals(List.of(), stops);
        snapshots.verify(snapshots.newest());
    }

    /** A peer whose own snapshots are corrupt must not wait half an hour for this peer's next regular snapshot. */
    @Test
    void shouldSnapshotWhenAnotherPeerNeedsOne() throws Exception {
        long first = taken().lastIncluded().index();
        snapshotter.wanted(first);
        snapshotter.wanted(first + 1);
        assertNewestAfterAWhile(first);
        assertEquals(1, snapshots.list().size(), "there is one that new, and nothing that is newer");
        entries.put();
        snapshotter.wanted(first + 1);
        assertNewestAfterAWhile(first + 1);
    }

    /** The live store shares its tables with the corrupt snapshot. */
    @Test
    void shouldStopWhenTheLiveStoreIsCorruptToo() throws Exception {
        Snapshot bad = taken();
        try (Stream<Path> files = Files.walk(directory.resolve("store"))) {
            Path table =
                    files.filter(f -> f.toString().endsWith(".sst")).findFirst().orElseThrow();
            byte[] bytes = Files.readAllBytes(table);
            bytes[bytes.length / 3] ^= 1;
            Files.write(table, bytes);
        }
        snapshotter.corruptionFound(bad, new CorruptSnapshotException("000009.sst", "differs"));
        assertAfterAWhile("it stops", () -> !stops.isEmpty());
        assertTrue(stops.get(0).contains("cannot read the store"), stops::toString);
        assertEquals(0, newest(), "the damaged one is set aside");
    }

    @Test
    void shouldSnapshotAtTheByteThreshold() throws Exception {
        start(500, NEVER, NOT_TODAY);
        for (int i = 0; i < 4; i++) {
            entries.put();
        }
        assertNewestAfterAWhile(0);
        entries.put();
        assertNewestAfterAWhile(entries.last());
        long first = entries.last();
        for (int i = 0; i < 4; i++) {
            entries.put();
        }
        assertNewestAfterAWhile(first);
        entries.put();
        assertNewestAfterAWhile(entries.last());
    }

    @Test
    void shouldSnapshotAtTheEntryThreshold() throws Exception {
        start(NEVER, 5, NOT_TODAY);
        for (int i = 0; i < 4; i++) {
            entries.put();
        }
        assertNewestAfterAWhile(0);
        entries.put();
        assertNewestAfterAWhile(entries.last());
    }

    @Test
    void shouldSnapshotAtTheMaximumAgeIfAnythingChanged() throws Exception {
        start(NEVER, NEVER, Duration.ofSeconds(60));
        entries.put();
        time.advance(Duration.ofSeconds(59));
        assertEquals(0, newest(), "too early");
        assertNewestAfterAWhile(entries.last());
        int taken = snapshots.list().size();
        time.advance(Duration.ofSeconds(120));
        assertEquals(taken, snapshots.list().size(), "nothing changed since");
        entries.put();
        assertNewestAfterAWhile(entries.last());
    }

    /** A snapshot covers only applied entries; unapplied ones stay in the log. */
    @Test
    void shouldReportAFullLogUntilAPurgeFreesSpace() throws Exception {
        long applied = entries.last();
        raftLog.addFile(1, applied);
        for (long i = 1; i < 7; i++) {
            raftLog.addFile(applied + i, applied + i);
        }
        start(NEVER, NEVER, NOT_TODAY);
        assertAfterAWhile("the log is measured", () -> schedule.raftLogBytes() == 7 * RatisLog.SEGMENT_BYTES);
        assertFalse(isRaftLogFull());
        raftLog.addFile(applied + 7, applied + 7);
        assertAfterAWhile("writes are rejected", this::isRaftLogFull);
        assertNewestAfterAWhile(0);
        entries.put();
        assertNewestAfterAWhile(applied + 1);
        assertAfterAWhile("writes are taken again", () -> !isRaftLogFull());
        assertEquals(applied + 2, raftLog.files().firstIndex(), "the log behind the snapshot is gone");
    }

    /** A full log admits no writes, so no other snapshot would ever become due. */
    @Test
    void shouldRetryAFailedPurge() throws Exception {
        long applied = entries.last();
        for (long i = 0; i < 8; i++) {
            raftLog.addFile(applied + i, applied + i);
        }
        raftLog.failingPurges.set(2);
        start(NEVER, NEVER, NOT_TODAY);
        entries.put();

        assertAfterAWhile("the purge succeeds", () -> raftLog.failingPurges.get() < 0 && !isRaftLogFull());
        assertEquals(applied + 2, firstIndex());
    }

    @Test
    void shouldWaitForItsTurnAndReleaseIt() throws Exception {
        turns.mine = false;
        start(NEVER, 1, NOT_TODAY);
        entries.put();
        assertNewestAfterAWhile(0);
        assertEquals(0, turns.over.get());
        turns.mine = true;
        assertNewestAfterAWhile(entries.last());
        assertAfterAWhile("the turn is released", () -> turns.over.get() == 1);
        assertAfterAWhile("the apply gap is reported once", () -> maxDelays.size() == 1);
    }

    /** Otherwise the Raft log would fill up while the snapshot waits for its turn, and writes would be rejected. */
    @Test
    void shouldSnapshotWithoutATurnWhenDueAndTheLogIsHalfFull() throws Exception {
        turns.mine = false;
        long applied = entries.last();
        for (long i = 0; i < 5; i++) {
            raftLog.addFile(applied + i, applied + i);
        }
        start(NEVER, 1, NOT_TODAY);
        entries.put();
        assertNewestAfterAWhile(applied + 1);
    }

    @Test
    void shouldSnapshotWithoutATurnWhenTheLogIsNearlyFull() throws Exception {
        turns.mine = false;
        long applied = entries.last();
        for (long i = 0; i < 8; i++) {
            raftLog.addFile(applied + i, applied + i);
        }
        start(NEVER, NEVER, NOT_TODAY);
        entries.put();
        assertNewestAfterAWhile(applied + 1);
    }

    /** At most seven segments are retained for the receiver. */
    @Test
    void shouldHoldTheLogForATransferUpToTheHoldLimit() throws Exception {
        long lastIncluded = entries.last();
        start(NEVER, NEVER, NOT_TODAY);
        admin.create().get(60, TimeUnit.SECONDS);
        holds = List.of(new RaftLogHolds.Hold(lastIncluded, "transfer to n2: it is slow"));
        for (long i = 1; i <= 6; i++) {
            entries.put();
            raftLog.addFile(lastIncluded + i, lastIncluded + i);
        }
        admin.create().get(60, TimeUnit.SECONDS);
        assertEquals(lastIncluded + 6, newest());
        assertEquals(lastIncluded + 1, raftLog.files().firstIndex(), "the peer needs all behind its snapshot");
        var part = admin.explainRaftLog().get(0);
        assertEquals("transfer", part.heldBy());
        assertTrue(part.reason().startsWith("transfer to n2: it is slow"), part.reason());
        raftLog.addFile(lastIncluded + 7, lastIncluded + 7);
        raftLog.addFile(lastIncluded + 8, lastIncluded + 8);
        assertAfterAWhile("the hold is overridden", () -> firstIndex() > lastIncluded + 1);
    }

    /** After a restart, a peer reports its snapshot to Ratis, but does not purge the entries that it covers. */
    @Test
    void shouldExplainThatEntriesFromBeforeARestartAreRetained() throws Exception {
        long lastIncluded = taken().lastIncluded().index();
        snapshotter.halt();
        raftLog.addFile(1, lastIncluded);
        start(NEVER, NEVER, NOT_TODAY);

        assertAfterAWhile("nothing is purged", () -> firstIndex() == 1);
        assertEquals("retained", admin.explainRaftLog().get(0).heldBy());
    }

    @Test
    void shouldNotLogEveryFailureOfAPeerThatWaitsForItsTurnInBetween() {
        start(100, NEVER, NOT_TODAY);
        duringSnapshot = () -> {
            throw new IllegalStateException("the snapshot fails");
        };
        try (Warnings logged = new Warnings(Snapshotter.class)) {
            for (int poll = 0; poll < 10; poll++) {
                entries.put();
                turns.mine = !turns.mine;
                time.advance(SnapshotSchedule.POLL_INTERVAL);
            }
            assertEquals(1, logged.count());
        }
    }

    /** A large snapshot takes seconds, and the purge follows immediately. */
    @Test
    void shouldHonourAHoldThatBeginsDuringTheSnapshot() throws Exception {
        start(100, NEVER, NOT_TODAY);
        long held = entries.last();
        entries.put();
        raftLog.addFile(held + 1, held + 1);
        duringSnapshot = () -> {
            holds = List.of(new RaftLogHolds.Hold(held, "transfer to n2"));
            entries.put();
        };
        time.advance(SnapshotSchedule.POLL_INTERVAL);
        assertEquals(held + 1, newest());
        assertEquals(held + 1, firstIndex(), "purged despite the hold");

        duringSnapshot = () -> {};
        holds = List.of();
        assertAfterAWhile(
                "purged without the hold",
                () -> entries.progress().purgeLimit().reported().index() > held);
    }

    @Test
    void shouldPurgeAnUnreadableSegmentDespiteAHold() throws Exception {
        start(NEVER, NEVER, NOT_TODAY);
        long held = entries.last();
        holds = List.of(new RaftLogHolds.Hold(held, "transfer to n2"));
        entries.put();
        raftLog.addFile(held + 1, held + 1);
        entries.put();
        raftLog.addFile(held + 2, held + 3);
        assertNewestAfterAWhile(0);

        raftLog.unreadable = held + 1;

        assertNewestAfterAWhile(held + 2);
        assertEquals(held + 2, firstIndex());
        entries.put();
        assertNewestAfterAWhile(held + 2);
    }

    /** Begins a truncation of a Raft log with one segment. */
    private CompletableFuture<SnapshotResult> truncate() throws IOException {
        raftLog.addFile(1, entries.last());
        raftLog.addFile(entries.last() + 1, entries.last() + 1);
        entries.put();
        start(NEVER, NEVER, NOT_TODAY);
        return admin.truncate(index -> Optional.empty());
    }

    @Test
    void shouldNotTruncateWhatAResponsiveFollowerIsAboutToGet() throws Exception {
        replicated = entries.last();
        CompletableFuture<SnapshotResult> truncated = truncate();
        time.advance(SnapshotAdmin.WAIT_MAX.dividedBy(2));
        assertEquals(1, firstIndex());

        replicated = entries.last();
        time.advance(SnapshotSchedule.POLL_INTERVAL);

        assertEquals("", truncated.getNow(null).heldBy());
    }

    @Test
    void shouldTruncateForAContinuousBackupOnlyWhatItHasRead() throws Exception {
        archive.read(7, 0);
        CompletableFuture<SnapshotResult> truncated = truncate();
        time.advance(SnapshotAdmin.WAIT_MAX.plus(SnapshotSchedule.POLL_INTERVAL));
        assertEquals(
                "a continuous backup has archived only up to entry 0",
                truncated.getNow(null).heldBy());
        assertEquals("archive", admin.explainRaftLog().get(0).heldBy());

        archive.read(7, entries.last());

        assertAfterAWhile("the purge follows by itself", () -> firstIndex() != 1);
    }

    @Test
    void shouldNotHoldTheLogForABackupThatHasStopped() throws Exception {
        archive.read(7, 0);
        truncate();
        time.advance(ArchiveHolds.IDLE_MAX);
        assertAfterAWhile("it is purged", () -> firstIndex() != 1);
    }

    @Test
    void shouldTakeTheSnapshotOfATruncationWithoutAMajority() throws Exception {
        hasMajority = false;
        CompletableFuture<SnapshotResult> truncated = truncate();
        time.advance(SnapshotAdmin.WAIT_MAX.plus(SnapshotSchedule.POLL_INTERVAL));
        assertEquals(
                entries.last(), truncated.getNow(null).snapshot().lastIncluded().index());
    }

    @Test
    void shouldRejectRequestsAndStopPollingAfterTheStop() {
        start(NEVER, 1, NOT_TODAY);
        snapshotter.halt();
        entries.put();

        ExecutionException rejected = assertThrows(ExecutionException.class, () -> Await.result(admin.create()));
        assertEquals(
                UnavailableException.Reason.STOPPED,
                assertInstanceOf(UnavailableException.class, rejected.getCause())
                        .reason());
        assertNewestAfterAWhile(0);
    }

    private long firstIndex() {
        try {
            return raftLog.files().firstIndex();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** The store is about to be replaced: files of its old state must not become the newest snapshot. */
    @Test
    void shouldAbandonASnapshotWhenAnInstallBegins() throws Exception {
        start(NEVER, NEVER, NOT_TODAY);
        entries.put();
        duringSnapshot = snapshotter::abandon;
        ExecutionException refused =
                assertThrows(ExecutionException.class, () -> admin.create().get(60, TimeUnit.SECONDS));
        assertEquals(
                UnavailableException.Reason.NOT_READY,
                assertInstanceOf(UnavailableException.class, refused.getCause()).reason());
        assertEquals(List.of(), snapshots.list());
        assertEquals(0, entries.progress().purgeLimit().report().index(), "the log must not be purged behind it");
        duringSnapshot = () -> {};
        admin.create().get(60, TimeUnit.SECONDS);
        assertEquals(entries.last(), newest());
    }

    @Test
    void shouldStopThePeerWhenTheLogIsGone() throws Exception {
        start(NEVER, NEVER, NOT_TODAY);
        assertAfterAWhile("the log is measured", () -> schedule.raftLogBytes() == 0);
        time.advance(A_WHILE);
        assertEquals(List.of(), stops);
        raftLog.delete();
        assertAfterAWhile("the peer stops", () -> !stops.isEmpty());
        assertEquals("the Raft log was deleted under the running peer", stops.get(0));
    }

    @Test
    void shouldTakeAFinalSnapshotAtACleanStopUnlessNothingChanged() {
        start(NEVER, NEVER, NOT_TODAY);
        entries.put();
        snapshotter.stop();
        assertEquals(entries.last(), newest());
        start(NEVER, NEVER, NOT_TODAY);
        snapshotter.stop();
        assertEquals(1, snapshots.list().size());
    }

    private boolean isRaftLogFull() {
        return schedule.isRaftLogFull(entries.progress().meter().bytes());
    }

    @Test
    void shouldReportAFailingSnapshotUntilARetrySucceeds() throws Exception {
        start(NEVER, 1, NOT_TODAY);
        DurableFiles.delete(directory.resolve("snapshots"));
        Files.createFile(directory.resolve("snapshots"));
        entries.put();
        raftLog.addFile(1, entries.last());

        assertAfterAWhile("the failure is reported", () -> snapshotter.failure().isPresent());
        assertEquals(
                SnapshotFailure.Cause.IO_ERROR,
                snapshotter.failure().orElseThrow().cause());
        assertTrue(admin.explainRaftLog().get(0).toString().contains("cannot take snapshots"));

        Files.delete(directory.resolve("snapshots"));
        time.advance(Retries.INTERVAL);
        assertNewestAfterAWhile(entries.last());
        assertTrue(snapshotter.failure().isEmpty());
    }
}
