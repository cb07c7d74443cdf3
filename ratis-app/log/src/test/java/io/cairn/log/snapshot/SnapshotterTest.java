package io.cairn.log.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.concurrent.Clock;
import io.cairn.log.UnavailableException;
import io.cairn.log.apply.AppliedEntries;
import io.cairn.log.ratis.RatisLog;
import io.cairn.statemachine.Configuration.Participant;
import io.cairn.statemachine.snapshot.CorruptSnapshotException;
import io.cairn.statemachine.snapshot.Snapshot;
import io.cairn.statemachine.snapshot.SnapshotStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** When snapshots of a real store are taken. The log files hold no entries. Each put is a 100-byte batch. */
class SnapshotterTest {
    private static final long NEVER = 1L << 40;
    private static final Duration NOT_TODAY = Duration.ofDays(1);

    /** In segments: urgent at 7.5, full at 8. */
    private static final long LOG_MAX = 10 * RatisLog.SEGMENT_BYTES;

    /** Spans several checks. */
    private static final long WHILE_MILLIS = 500;

    @TempDir
    Path directory;

    private final List<String> stops = new CopyOnWriteArrayList<>();
    private AppliedEntries entries;
    private SnapshotStore snapshots;
    private LogOnDisk log;
    private SnapshotSchedule schedule;
    private Snapshotter snapshotter;
    private volatile boolean installBegins;
    private volatile List<LogHolds.Hold> holds = List.of();
    private final List<Long> heldUp = new CopyOnWriteArrayList<>();
    private final AlwaysMine turns = new AlwaysMine();

    @BeforeEach
    void open() throws IOException {
        entries = new AppliedEntries(directory);
        entries.configuration(List.of(new Participant(1, "1", true), new Participant(2, "2", true)));
        snapshots = SnapshotStore.open(directory.resolve("checkpoints"), 2);
        log = new LogOnDisk(directory.resolve("log"), entries.progress());
    }

    @AfterEach
    void close() {
        snapshotter.halt();
        entries.close();
    }

    private void start(long everyBytes, long everyEntries, Duration every) {
        SnapshotPolicy policy =
                new SnapshotPolicy(LOG_MAX, RatisLog.SEGMENT_BYTES, Long.MAX_VALUE, everyBytes, everyEntries, every);
        schedule = new SnapshotSchedule(policy, entries.progress().lastIncluded(), turns, () -> holds, Clock.SYSTEM);
        snapshotter = new Snapshotter(
                snapshots,
                entries.store(),
                entries.progress(),
                log,
                schedule,
                this::clusterId,
                (what, cause) -> stops.add(what),
                heldUp::add);
        snapshotter.start();
    }

    /** Called in the middle of taking a snapshot. */
    private long clusterId() {
        if (installBegins) {
            snapshotter.abandon();
        }
        return 9;
    }

    private long newest() {
        var newest = snapshots.newest();
        return newest == null ? 0 : newest.lastIncluded().index();
    }

    private void assertNoneNewerThan(long index) throws InterruptedException {
        TimeUnit.MILLISECONDS.sleep(WHILE_MILLIS);
        assertEquals(index, newest());
    }

    private void awaitClaim(long index) throws InterruptedException {
        await("a snapshot at " + index, () -> newest() == index);
    }

    private static void await(String what, BooleanSupplier condition) throws InterruptedException {
        for (int i = 0; i < 6000 && !condition.getAsBoolean(); i++) {
            TimeUnit.MILLISECONDS.sleep(10);
        }
        assertTrue(condition.getAsBoolean(), what);
    }

    private Snapshot taken() throws Exception {
        for (int i = 0; i < 20; i++) {
            entries.put();
        }
        start(NEVER, NEVER, NOT_TODAY);
        snapshotter.create().get(60, TimeUnit.SECONDS);
        return snapshots.newest();
    }

    @Test
    void shouldTakeAnotherInPlaceOfADamagedOne() throws Exception {
        Snapshot bad = taken();
        snapshotter.damaged(bad, new CorruptSnapshotException("000009.sst", "differs"));
        await("another one", () -> snapshots.newest() != null && snapshots.newest() != bad);
        assertEquals(List.of(), stops);
        snapshots.verify(snapshots.newest());
    }

    /** A peer whose own snapshots are corrupt must not wait half an hour until one is due here. */
    @Test
    void shouldTakeOneThatAnotherPeerNeeds() throws Exception {
        long first = taken().lastIncluded().index();
        snapshotter.wanted(first);
        snapshotter.wanted(first + 1);
        assertNoneNewerThan(first);
        assertEquals(1, snapshots.list().size(), "there is one that new, and nothing that is newer");
        entries.put();
        snapshotter.wanted(first + 1);
        awaitClaim(first + 1);
    }

    /** The live store shares its tables with the corrupt snapshot. */
    @Test
    void shouldStopWhenTheLiveStoreIsDamagedToo() throws Exception {
        Snapshot bad = taken();
        try (Stream<Path> files = Files.walk(directory.resolve("store"))) {
            Path table =
                    files.filter(f -> f.toString().endsWith(".sst")).findFirst().orElseThrow();
            byte[] bytes = Files.readAllBytes(table);
            bytes[bytes.length / 3] ^= 1;
            Files.write(table, bytes);
        }
        snapshotter.damaged(bad, new CorruptSnapshotException("000009.sst", "differs"));
        await("it stops", () -> !stops.isEmpty());
        assertTrue(stops.get(0).contains("cannot read the store"), stops::toString);
        assertEquals(0, newest(), "the damaged one is set aside");
    }

    @Test
    void shouldTakeOneAfterSoManyBytes() throws Exception {
        start(500, NEVER, NOT_TODAY);
        for (int i = 0; i < 4; i++) {
            entries.put();
        }
        assertNoneNewerThan(0);
        entries.put();
        awaitClaim(entries.last());
        long first = entries.last();
        for (int i = 0; i < 4; i++) {
            entries.put();
        }
        assertNoneNewerThan(first);
        entries.put();
        awaitClaim(entries.last());
    }

    @Test
    void shouldTakeOneAfterSoManyEntriesHoweverSmall() throws Exception {
        start(NEVER, 5, NOT_TODAY);
        for (int i = 0; i < 4; i++) {
            entries.put();
        }
        assertNoneNewerThan(0);
        entries.put();
        awaitClaim(entries.last());
    }

    @Test
    void shouldTakeOneAfterSomeTimeIfAnythingChanged() throws Exception {
        long begin = System.nanoTime();
        start(NEVER, NEVER, Duration.ofSeconds(1));
        TimeUnit.MILLISECONDS.sleep(WHILE_MILLIS);
        long early = newest();
        assertTrue(early == 0 || System.nanoTime() - begin >= 1_000_000_000, "before its time");
        entries.put();
        awaitClaim(entries.last());
        int taken = snapshots.list().size();
        TimeUnit.MILLISECONDS.sleep(1000 + WHILE_MILLIS);
        assertEquals(taken, snapshots.list().size(), "nothing changed since");
        entries.put();
        awaitClaim(entries.last());
    }

    /** A snapshot covers only applied entries; unapplied ones stay in the log. */
    @Test
    void shouldSayThatTheLogIsFullUntilThereIsRoomAgain() throws Exception {
        long applied = entries.last();
        log.addFile(1, applied);
        for (long i = 1; i < 7; i++) {
            log.addFile(applied + i, applied + i);
        }
        start(NEVER, NEVER, NOT_TODAY);
        await("a look", () -> schedule.logBytes() == 7 * RatisLog.SEGMENT_BYTES);
        assertFalse(schedule.isLogFull());
        log.addFile(applied + 7, applied + 7);
        await("writes are refused", schedule::isLogFull);
        assertNoneNewerThan(0);
        entries.put();
        awaitClaim(applied + 1);
        await("writes are taken again", () -> !schedule.isLogFull());
        assertEquals(applied + 2, log.files().firstIndex(), "the log behind the snapshot is gone");
    }

    /** A full log admits no writes, so no other snapshot would ever become due. */
    @Test
    void shouldRetryAFailedPurge() throws Exception {
        long applied = entries.last();
        for (long i = 0; i < 8; i++) {
            log.addFile(applied + i, applied + i);
        }
        log.failingPurges.set(2);
        start(NEVER, NEVER, NOT_TODAY);
        entries.put();

        await("the purge succeeds", () -> log.failingPurges.get() < 0 && !schedule.isLogFull());
        assertEquals(applied + 2, firstIndex());
    }

    @Test
    void shouldWaitForItsTurnAndSayWhenItIsOver() throws Exception {
        turns.mine = false;
        start(NEVER, 1, NOT_TODAY);
        entries.put();
        assertNoneNewerThan(0);
        assertEquals(0, turns.over.get());
        turns.mine = true;
        awaitClaim(entries.last());
        await("it is over", () -> turns.over.get() == 1);
        await("of each snapshot it is told how long apply was held up", () -> heldUp.size() == 1);
    }

    /** Otherwise writers fill the other half while the snapshot waits, and are rejected. */
    @Test
    void shouldTakeWhatIsDueWithoutATurnWhenHalfOfTheLogIsFull() throws Exception {
        turns.mine = false;
        long applied = entries.last();
        for (long i = 0; i < 5; i++) {
            log.addFile(applied + i, applied + i);
        }
        start(NEVER, 1, NOT_TODAY);
        entries.put();
        awaitClaim(applied + 1);
    }

    @Test
    void shouldGoWithoutATurnWhenTheLogIsNearlyFull() throws Exception {
        turns.mine = false;
        long applied = entries.last();
        for (long i = 0; i < 8; i++) {
            log.addFile(applied + i, applied + i);
        }
        start(NEVER, NEVER, NOT_TODAY);
        entries.put();
        awaitClaim(applied + 1);
    }

    /** At most seven segments are retained for the receiver. */
    @Test
    void shouldKeepTheLogForAPeerThatReceivesASnapshotUpToABound() throws Exception {
        long lastIncluded = entries.last();
        start(NEVER, NEVER, NOT_TODAY);
        snapshotter.create().get(60, TimeUnit.SECONDS);
        holds = List.of(new LogHolds.Hold(lastIncluded, "transfer to n2: it is slow"));
        for (long i = 1; i <= 6; i++) {
            entries.put();
            log.addFile(lastIncluded + i, lastIncluded + i);
        }
        snapshotter.create().get(60, TimeUnit.SECONDS);
        assertEquals(lastIncluded + 6, newest());
        assertEquals(lastIncluded + 1, log.files().firstIndex(), "the peer needs all behind its snapshot");
        var part = snapshotter.explainLog().get(0);
        assertEquals("transfer", part.heldBy());
        assertTrue(part.reason().startsWith("transfer to n2: it is slow"), part.reason());
        log.addFile(lastIncluded + 7, lastIncluded + 7);
        log.addFile(lastIncluded + 8, lastIncluded + 8);
        await("it lets go", () -> firstIndex() > lastIncluded + 1);
    }

    private long firstIndex() {
        try {
            return log.files().firstIndex();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    /** The store is about to be replaced: files of its old state must not become the newest snapshot. */
    @Test
    void shouldDropWhatItIsTakingWhenAnInstallBegins() throws Exception {
        start(NEVER, NEVER, NOT_TODAY);
        entries.put();
        installBegins = true;
        ExecutionException refused = assertThrows(
                ExecutionException.class, () -> snapshotter.create().get(60, TimeUnit.SECONDS));
        assertEquals(
                UnavailableException.Reason.NOT_READY,
                assertInstanceOf(UnavailableException.class, refused.getCause()).reason());
        assertEquals(List.of(), snapshots.list());
        assertEquals(0, entries.progress().report().index(), "the log must not be purged behind it");
        installBegins = false;
        snapshotter.create().get(60, TimeUnit.SECONDS);
        assertEquals(entries.last(), newest());
    }

    @Test
    void shouldStopThePeerWhenTheLogIsGone() throws Exception {
        start(NEVER, NEVER, NOT_TODAY);
        await("a look", () -> schedule.logBytes() == 0);
        TimeUnit.MILLISECONDS.sleep(WHILE_MILLIS);
        assertEquals(List.of(), stops);
        log.delete();
        await("the peer stops", () -> !stops.isEmpty());
        assertEquals("the log was deleted under the running peer", stops.get(0));
    }

    @Test
    void shouldTakeALastOneAtACleanStopUnlessNothingChanged() {
        start(NEVER, NEVER, NOT_TODAY);
        entries.put();
        snapshotter.close();
        assertEquals(entries.last(), newest());
        start(NEVER, NEVER, NOT_TODAY);
        snapshotter.close();
        assertEquals(1, snapshots.list().size());
    }
}
