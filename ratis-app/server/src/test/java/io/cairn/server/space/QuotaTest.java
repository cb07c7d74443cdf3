package io.cairn.server.space;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.Bytes;
import io.cairn.common.concurrent.Scheduler;
import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.DiskHeadroom;
import io.cairn.consensus.Proposals;
import io.cairn.consensus.Requester;
import io.cairn.consensus.UnavailableException;
import io.cairn.statemachine.KeyRange;
import io.cairn.store.cluster.SetAlarm;
import io.cairn.store.command.Command;
import io.cairn.store.keys.Compact;
import io.cairn.store.keys.DeleteRange;
import io.cairn.store.keys.Put;
import io.cairn.store.keys.Txn;
import io.cairn.store.logs.MoveCursor;
import io.cairn.store.model.Alarm;
import io.cairn.store.model.CursorId;
import io.cairn.store.model.LogSelector;
import io.cairn.store.model.Outcome;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

class QuotaTest {
    private static final long ME = 7;
    private static final long QUOTA = 10_000;
    private static final Put PUT = Put.of(Bytes.utf8("k"), Bytes.utf8("v"));
    private static final long PUT_BYTES = 258;

    private final List<Alarm> alarms = new CopyOnWriteArrayList<>();
    private final List<Command> proposed = new CopyOnWriteArrayList<>();
    private final List<String> stops = new CopyOnWriteArrayList<>();
    private final SimulatedTime time = new SimulatedTime();
    private volatile long used;
    private volatile long usedAfterDefragmentation = -1;
    private volatile int defragmented;
    private volatile CompletableFuture<Void> defragmentation = CompletableFuture.completedFuture(null);
    private volatile boolean diskRefuses;
    private volatile boolean diskDecided = true;

    private volatile boolean voter = true;
    private volatile int polls;
    private volatile long compacted;
    private final List<Long> paused = new CopyOnWriteArrayList<>();
    private final List<Long> gone = new CopyOnWriteArrayList<>();

    private final StoreSize size = new StoreSize() {
        @Override
        public long bytes() {
            polls++;
            return used;
        }

        @Override
        public long bytesOnDisk() {
            return used;
        }

        @Override
        public long bytesInUse() {
            return used;
        }
    };

    private final DiskHeadroom disk = new DiskHeadroom() {
        @Override
        public boolean rejectsWrites() {
            return diskRefuses;
        }

        @Override
        public boolean isSufficient() {
            return diskDecided && !diskRefuses;
        }

        @Override
        public boolean isLow() {
            return diskRefuses;
        }

        @Override
        public boolean isSpared(long member) {
            return paused.contains(member);
        }
    };

    private final Scheduler scheduler = time.newScheduler();
    private final Proposals log = (sent, requester) -> apply(sent.command(), requester);
    private final Quota quota = new Quota(
            ME,
            QUOTA,
            new Quota.Inputs(
                    size,
                    () -> compacted,
                    () -> alarms,
                    disk,
                    gone::contains,
                    () -> voter,
                    () -> true,
                    this::defragment),
            log,
            time,
            (what, cause) -> stops.add(what),
            scheduler);

    @AfterEach
    void close() {
        quota.close();
        assertEquals(List.of(), stops);
    }

    private CompletableFuture<Outcome> apply(Command command, Requester requester) {
        assertEquals(command instanceof SetAlarm, requester.isCluster());
        proposed.add(command);
        if (command instanceof SetAlarm set) {
            alarms.removeIf(a -> a.equals(set.alarm()));
            if (set.active()) {
                alarms.add(set.alarm());
            }
        }
        return CompletableFuture.completedFuture(new Outcome.Published(1));
    }

    private CompletableFuture<Void> defragment() {
        defragmented++;
        used = usedAfterDefragmentation < 0 ? used : usedAfterDefragmentation;
        return defragmentation;
    }

    private boolean takes(Command command) {
        CompletableFuture<Outcome> outcome = quota.before(log).propose(command);
        if (!outcome.isCompletedExceptionally()) {
            return true;
        }
        Throwable cause = assertThrows(CompletionException.class, outcome::join).getCause();
        assertEquals(UnavailableException.Reason.NO_SPACE, ((UnavailableException) cause).reason());
        return false;
    }

    /** Runs the quota's checks for this long. */
    private void run(Duration duration) throws InterruptedException {
        for (long second = 0; second < duration.toSeconds(); second++) {
            time.advance(Duration.ofSeconds(1));
            quota.poll();
        }
    }

    @Test
    void shouldHaveNoAlarmOnALearner() throws InterruptedException {
        voter = false;
        used = QUOTA;
        // Simulate an alarm that version 1.0.0 raised.
        alarms.add(new Alarm(ME, Alarm.Type.NOSPACE, true));

        run(Duration.ofSeconds(5));

        assertEquals(List.of(), alarms);
        assertEquals(1, proposed.size());
    }

    private void assertSoon(BooleanSupplier condition) throws InterruptedException {
        for (int seconds = 0; !condition.getAsBoolean(); seconds++) {
            assertTrue(seconds < 10, "not within ten seconds");
            run(Duration.ofSeconds(1));
        }
    }

    @Test
    void shouldRejectOnlyGrowthWhileAnyPeerHasNoSpace() {
        alarms.add(new Alarm(55, Alarm.Type.NOSPACE, false));
        assertFalse(takes(PUT));
        assertFalse(takes(new Txn(List.of(), List.of(), List.of(PUT))));
        assertTrue(takes(new DeleteRange(KeyRange.all(), false)));
        assertTrue(takes(new Compact(5)));
        assertTrue(takes(new Txn(List.of(), List.of(), List.of())));
        alarms.clear();
        alarms.add(new Alarm(55, Alarm.Type.CORRUPT, false));
        assertTrue(takes(PUT), "the state machine decides that one");
    }

    @Test
    void shouldAdmitWritesOnlyUpToTheQuota() {
        int fit = 0;
        while (takes(PUT)) {
            fit++;
            used += PUT_BYTES;
        }
        assertEquals((QUOTA - 1) / PUT_BYTES, fit);
    }

    @Test
    void shouldCountWritesInFlightButNotThoseThatLeftNothingBehind() throws InterruptedException {
        for (int i = 0; i < 10 * QUOTA / PUT_BYTES; i++) {
            assertTrue(takes(PUT), "the store does not grow");
        }
        Proposals unresponsive = (command, requester) -> new CompletableFuture<>();
        Quota stalled = new Quota(
                ME,
                QUOTA,
                new Quota.Inputs(
                        size,
                        () -> compacted,
                        () -> alarms,
                        disk,
                        gone::contains,
                        () -> voter,
                        () -> true,
                        this::defragment),
                unresponsive,
                time,
                (what, cause) -> stops.add(what),
                time.newScheduler());
        for (int i = 0; i < (QUOTA - 1) / PUT_BYTES; i++) {
            assertFalse(stalled.before(unresponsive).propose(PUT).isDone());
            stalled.poll();
        }
        assertTrue(stalled.before(unresponsive).propose(PUT).isCompletedExceptionally());
    }

    @Test
    void shouldRaiseTheAlarmWhenAWriteExceedsTheQuota() throws Exception {
        Put large = Put.of(Bytes.utf8("k"), Bytes.unsafeWrap(new byte[(int) QUOTA]));
        usedAfterDefragmentation = 9_500;
        used = 9_500;
        assertFalse(takes(large));
        time.advance(Duration.ZERO);
        assertEquals(List.of(new Alarm(ME, Alarm.Type.NOSPACE, true)), alarms);
        assertFalse(takes(PUT));
    }

    @Test
    void shouldClearTheAlarmWhenATenthIsFree() throws Exception {

        used = QUOTA;
        assertSoon(() -> !alarms.isEmpty());
        assertSoon(() -> defragmented > 0);
        assertFalse(alarms.isEmpty(), "rewriting the files gave nothing back");
        used = 9_001;
        run(Duration.ofMinutes(1));
        assertFalse(alarms.isEmpty(), "less than a tenth is free");
        used = 8_999;
        assertSoon(alarms::isEmpty);
        assertTrue(takes(PUT));
    }

    @Test
    void shouldReclaimSpaceByDefragmenting() throws Exception {

        usedAfterDefragmentation = 100;
        used = QUOTA;
        assertSoon(() -> defragmented == 1 && alarms.isEmpty());
        assertTrue(takes(PUT));
    }

    /** Trimming a log frees space immediately, whereas rewriting a large store takes minutes. */
    @Test
    @Timeout(60)
    void shouldClearTheAlarmDuringADefragmentation() throws Exception {
        defragmentation = new CompletableFuture<>();
        used = QUOTA;
        run(Duration.ofMinutes(1));
        assertEquals(1, defragmented);
        assertFalse(takes(PUT));

        used = 0;
        assertSoon(() -> takes(PUT));
    }

    @Test
    @Timeout(60)
    void shouldPauseAfterALongDefragmentationOnlyUntilACompaction() throws Exception {
        CompletableFuture<Void> fruitless = new CompletableFuture<>();
        defragmentation = fruitless;
        used = QUOTA;
        run(Duration.ofMinutes(2));
        fruitless.complete(null);
        run(Duration.ofMinutes(10));
        assertEquals(1, defragmented);

        usedAfterDefragmentation = 0;
        compacted = 7;
        assertSoon(() -> takes(PUT));
    }

    @Test
    void shouldRejectAndRaiseTheAlarmWhileTheDiskIsNearlyFull() throws Exception {
        diskRefuses = true;
        assertFalse(takes(PUT), "also before the alarm is up");

        assertSoon(() -> alarms.equals(List.of(new Alarm(ME, Alarm.Type.NOSPACE, true))));
        assertFalse(takes(PUT));
        assertTrue(takes(new DeleteRange(KeyRange.all(), false)));
        assertTrue(takes(new Compact(5)));
        diskRefuses = false;
        assertSoon(alarms::isEmpty);
        assertTrue(takes(PUT));
        assertEquals(0, defragmented, "rewriting files would have taken up more");
    }

    @Test
    void shouldKeepTheAlarmAfterStartupUntilTheDiskIsKnownToHaveSpace() throws Exception {
        diskDecided = false;
        alarms.add(new Alarm(ME, Alarm.Type.NOSPACE, true));
        quota.poll();
        assertFalse(takes(PUT));
        diskDecided = true;
        assertSoon(alarms::isEmpty);
    }

    @Test
    void shouldKeepTheAlarmUntilBothQuotaAndDiskHaveSpace() throws Exception {

        diskRefuses = true;
        used = QUOTA;
        assertSoon(() -> !alarms.isEmpty());
        diskRefuses = false;
        assertSoon(() -> defragmented > 0);
        assertFalse(alarms.isEmpty(), "the store is at its quota");
        diskRefuses = true;
        used = 0;
        int before = polls;
        assertSoon(() -> polls >= before + 3);
        assertFalse(alarms.isEmpty(), "the disk is nearly full");
        diskRefuses = false;
        assertSoon(alarms::isEmpty);
    }

    @Test
    void shouldDefragmentAFullDiskOnlyAfterACompaction() throws Exception {
        used = 1000;
        diskRefuses = true;

        assertSoon(() -> !alarms.isEmpty());

        assertSoon(() -> defragmented == 1);
        compacted = 7;
        assertSoon(() -> defragmented == 2);
        assertFalse(alarms.isEmpty());
    }

    /** The peer's disk was full and the peer never restarted. The others can write without it. */
    @Test
    void shouldClearTheAutomaticAlarmOfADownPeer() throws Exception {
        Alarm manual = new Alarm(56, Alarm.Type.NOSPACE, false);
        alarms.add(new Alarm(55, Alarm.Type.NOSPACE, true));
        alarms.add(manual);

        gone.addAll(List.of(55L, 56L));
        assertSoon(() -> alarms.equals(List.of(manual)));
    }

    /**
     * A peer with a full disk raised the alarm because the quorum briefly needed it while another peer was slow. The
     * full peer accepts no entries, so it never sees its own alarm and cannot clear it.
     */
    @Test
    void shouldClearTheAlarmOfAPeerThatAcceptsNoEntries() throws Exception {
        alarms.add(new Alarm(55, Alarm.Type.NOSPACE, true));

        paused.add(55L);
        assertSoon(alarms::isEmpty);
    }

    @Test
    void shouldNotClearManualAlarmsOrThoseOfLivePeers() throws Exception {
        alarms.add(new Alarm(ME, Alarm.Type.NOSPACE, false));
        alarms.add(new Alarm(55, Alarm.Type.NOSPACE, true));

        run(Duration.ofMinutes(1));
        assertEquals(2, alarms.size());
        assertEquals(0, defragmented);
        assertEquals(List.of(), proposed);
    }

    @Test
    void shouldNotCountWritesThatAFullQueueRejected() {
        Proposals fullQueue = (command, requester) ->
                CompletableFuture.failedFuture(new UnavailableException(UnavailableException.Reason.TOO_MANY_REQUESTS));
        Quota flooded = new Quota(
                ME,
                QUOTA,
                new Quota.Inputs(
                        size,
                        () -> compacted,
                        () -> alarms,
                        disk,
                        gone::contains,
                        () -> voter,
                        () -> true,
                        this::defragment),
                fullQueue,
                time,
                (what, cause) -> stops.add(what),
                time.newScheduler());
        Put tenth = Put.of(Bytes.utf8("k"), Bytes.unsafeWrap(new byte[Math.toIntExact(QUOTA / 10)]));
        for (int i = 0; i < 20; i++) {
            Throwable rejection = assertThrows(
                            CompletionException.class, flooded.before(fullQueue).propose(tenth)::join)
                    .getCause();
            assertEquals(UnavailableException.Reason.TOO_MANY_REQUESTS, ((UnavailableException) rejection).reason());
        }
    }

    @Test
    void shouldAdmitACursorCommitWithinTheReserveOnlyIfTheQuotaIsWhatIsFull() throws InterruptedException {
        Command commit = new Txn(
                List.of(), List.of(new MoveCursor(new CursorId(LogSelector.log("l"), "c"), 1, 2), PUT), List.of());
        alarms.add(new Alarm(ME + 1, Alarm.Type.NOSPACE, false));
        Map<Long, Boolean> admitted = new TreeMap<>();
        for (long bytes : List.of(QUOTA / 2, QUOTA, QUOTA + QUOTA / 10)) {
            used = bytes;
            quota.poll();
            assertTrue(quota.before(log).propose(PUT, Requester.LOCAL).isCompletedExceptionally());
            admitted.put(
                    bytes, !quota.before(log).propose(commit, Requester.LOCAL).isCompletedExceptionally());
        }
        assertEquals(List.of(false, true, false), List.copyOf(admitted.values()));
    }
}
