package io.cairn.server.integrity;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.store.model.CheckStatus;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class CheckScheduleTest {
    private static final Duration DAY = Duration.ofDays(1);
    private static final long BEGUN = 5_000;

    private final SimulatedTime time = new SimulatedTime();
    private final CheckSchedule daily = new CheckSchedule(new CorruptionChecks(false, DAY, Duration.ZERO), time);

    private static CheckStatus incomplete(int checks) {
        return new CheckStatus(7, BEGUN, List.of(), checks, checks == 0 ? BEGUN : 0);
    }

    private void assertDueAfter(Duration delay, CheckStatus status, boolean allRespond) {
        assertFalse(daily.isDue(status, 9, BEGUN + delay.toMillis() - 1, allRespond));
        assertTrue(daily.isDue(status, 9, BEGUN + delay.toMillis(), allRespond));
    }

    @Test
    void shouldCountFromTheReplicatedTimeEvenOnALeaderThatJustStarted() {
        assertDueAfter(DAY, incomplete(0), true);
    }

    @Test
    void shouldCheckANewClusterAfterAWhile() {
        assertFalse(daily.isDue(CheckStatus.NONE, -1, time.currentTimeMillis(), true));
        time.advance(CheckSchedule.FIRST_DELAY);
        assertTrue(daily.isDue(CheckStatus.NONE, -1, time.currentTimeMillis(), true));
    }

    @Test
    void shouldRepeatAnIncompleteCheckLessAndLessOften() {
        assertDueAfter(Duration.ofMinutes(1), incomplete(1), true);
        assertDueAfter(Duration.ofMinutes(8), incomplete(4), true);
        assertDueAfter(DAY, incomplete(1000), true);
    }

    @Test
    void shouldCheckTheOthersOnlyAtTheIntervalWhileAMemberIsDown() {
        assertDueAfter(DAY, incomplete(1), false);
    }

    @Test
    void shouldCheckOnceAfterACompactionAndOtherwiseNever() {
        CheckSchedule schedule =
                new CheckSchedule(new CorruptionChecks(false, Duration.ZERO, Duration.ofMinutes(1)), time);
        long later = BEGUN + DAY.toMillis();
        assertFalse(schedule.isDue(incomplete(1), -1, later, true));
        assertFalse(schedule.isDue(incomplete(0), 9, BEGUN + 1, true));
        assertTrue(schedule.isDue(incomplete(0), 9, later, true));
        schedule.begun(9);
        assertFalse(schedule.isDue(incomplete(0), 9, later, true));
    }

    @Test
    void shouldCheckOnceAfterThisPeerHasCopiedASnapshot() {
        assertFalse(daily.isDueForCopy(incomplete(0), 7));
        time.advance(CheckSchedule.COPY_DELAY);
        assertTrue(daily.isDueForCopy(incomplete(0), 7));
        assertFalse(daily.isDueForCopy(incomplete(0).begin(8, BEGUN), 7), "the leader repeats an incomplete one");
        daily.begunForCopy();
        assertFalse(daily.isDueForCopy(incomplete(0), 7));
    }
}
