package io.cairn.consensus.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.ratis.RatisLog;
import io.cairn.consensus.snapshot.SnapshotSchedule.ApplyPoint;
import io.cairn.store.model.EntryId;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * The snapshot that is reported to Ratis must be followed by at least 1000 bytes of batches, unless the Raft log is
 * three quarters full.
 */
class RetentionTest {
    private static final long LOG_MAX = 100L << 20;
    private static final long ENTRIES_MAX = 200;
    private static final long NO_HOLD = Long.MAX_VALUE;

    /** The Raft log size up to which retention holds apply, which is three segments below the maximum. */
    private static final long HOLD_LIMIT = LOG_MAX - (24 << 20);

    private static final long FULL = LOG_MAX;
    private List<RaftLogHolds.Hold> holds = List.of();
    private boolean archived;
    private final SimulatedTime time = new SimulatedTime();
    private final SnapshotSchedule schedule = new SnapshotSchedule(
            new SnapshotPolicy(LOG_MAX, RatisLog.SEGMENT_BYTES, ENTRIES_MAX, 1000, 50, Duration.ofSeconds(10)),
            at(0),
            new AlwaysMine(),
            new ArchiveHolds(() -> holds, () -> archived, time),
            time);

    private void taken(EntryId lastIncluded, long appliedBytes) {
        schedule.taken(new ApplyPoint(lastIncluded, appliedBytes), Duration.ZERO);
    }

    private void measure(long raftLogBytes, long heldFrom) {
        holds = heldFrom == NO_HOLD ? List.of() : List.of(new RaftLogHolds.Hold(heldFrom, "transfer"));
        schedule.raftLogMeasured(raftLogBytes, 0);
    }

    private EntryId target(long appliedIndex, long appliedBytes, long raftLogBytes, long heldFrom) {
        measure(raftLogBytes, heldFrom);
        return schedule.purgeTarget(new ApplyPoint(at(appliedIndex), appliedBytes));
    }

    private EntryId forcedTarget(long raftLogBytes, long heldFrom) {
        measure(raftLogBytes, heldFrom);
        return schedule.forcedPurgeTarget();
    }

    private static EntryId at(long index) {
        return new EntryId(1, index);
    }

    @Test
    void shouldRetainHalfOfTheEntriesBetweenTwoSnapshots() {
        taken(at(10), 500);

        assertNull(target(34, 600, 0, NO_HOLD));
        assertEquals(at(10), target(35, 600, 0, NO_HOLD));
    }

    @Test
    void shouldSpaceSnapshotsByTheirDurationWhileTheRaftLogHasRoom() {
        schedule.taken(new ApplyPoint(at(10), 500), Duration.ofMillis(200));
        ApplyPoint grown = new ApplyPoint(at(11), 2000);
        time.advance(Duration.ofMillis(3999));
        assertFalse(schedule.isDue(grown));

        measure(60 << 20, NO_HOLD);
        assertTrue(schedule.isDue(grown));

        measure(0, NO_HOLD);
        time.advance(Duration.ofMillis(1));
        assertTrue(schedule.isDue(grown));
    }

    @Test
    void shouldRetainAsManyEntriesAsTheHeapAllowsForAContinuousBackup() {
        archived = true;
        taken(at(10), 500);
        assertNull(target(109, 600, 0, NO_HOLD));
        assertEquals(at(10), target(110, 600, 0, NO_HOLD));
    }

    @Test
    void shouldRetainTheLogForLaggingFollowers() {
        taken(at(10), 500);
        assertNull(target(30, 1499, 0, NO_HOLD));
        assertEquals(at(10), target(30, 1500, 0, NO_HOLD));
        schedule.purged(at(10));
        assertNull(target(30, 9000, 0, NO_HOLD), "already purged");
    }

    @Test
    void shouldPurgeToTheNewestSnapshotThatIsOldEnough() {
        taken(at(10), 500);
        taken(at(20), 1000);
        taken(at(30), 1600);
        assertEquals(at(20), target(30, 2000, 0, NO_HOLD));
        schedule.purged(at(20));
        assertEquals(at(30), target(30, 2600, 0, NO_HOLD));
        schedule.purged(at(30));
        assertNull(target(30, 9000, FULL, NO_HOLD));
    }

    @Test
    void shouldPurgeToTheNewestSnapshotWhenTheLogIsNearlyFull() {
        taken(at(10), 500);
        taken(at(20), 1000);
        assertEquals(at(20), target(30, 1000, FULL, NO_HOLD));
        schedule.purged(at(20));
        assertNull(target(30, 9000, FULL, NO_HOLD));
    }

    @Test
    void shouldPurgeToTheNewestSnapshotWhenForced() {
        assertNull(forcedTarget(0, NO_HOLD));
        taken(at(10), 500);
        taken(at(20), 1000);
        assertEquals(at(20), forcedTarget(0, NO_HOLD));
        schedule.purged(at(20));
        assertNull(forcedTarget(0, NO_HOLD));
    }

    @Test
    void shouldHonourHoldsWhenTheLogIsNearlyFull() {
        taken(at(10), 500);
        taken(at(20), 1000);
        taken(at(30), 1600);
        assertEquals(at(20), target(30, 9000, HOLD_LIMIT - 1, 25));
        schedule.purged(at(20));
        assertNull(target(30, 9000, HOLD_LIMIT - 1, 29));
        assertEquals(at(30), target(30, 9000, HOLD_LIMIT - 1, 30), "needed no more");
    }

    @Test
    void shouldOverrideHoldsBeforeWritesWouldStop() {
        taken(at(10), 500);
        taken(at(20), 1000);
        assertNull(target(30, 9000, HOLD_LIMIT - 1, 9));
        assertEquals(at(20), target(30, 9000, HOLD_LIMIT, 9));
    }

    @Test
    void shouldHonourHoldsInAForcedPurge() {
        taken(at(10), 500);
        taken(at(20), 1000);
        assertEquals(at(10), forcedTarget(0, 15));
        schedule.purged(at(10));
        assertNull(forcedTarget(0, 15));
        assertEquals(at(20), forcedTarget(HOLD_LIMIT, 15));
    }

    @Test
    void shouldCountWhatIsAppliedWhileNothingIsMeasured() {
        schedule.raftLogMeasured(50 << 20, 1000);
        assertFalse(schedule.isRaftLogFull(1000 + (33 << 20)));
        assertTrue(schedule.isRaftLogFull(1000 + (34 << 20)));
        assertFalse(schedule.rejectsEntries(1000 + (41 << 20)));
        assertTrue(schedule.rejectsEntries(1000 + (42 << 20)));
    }

    @Test
    void shouldRetainMoreForALargerStore() {
        taken(at(10), 500);
        schedule.storeMeasured(64 << 20);
        assertNull(target(73, 500 + 32_767, 0, NO_HOLD));
        assertEquals(at(10), target(74, 600, 0, NO_HOLD));
        assertEquals(at(10), target(11, 500 + 32_768, 0, NO_HOLD));
    }
}
