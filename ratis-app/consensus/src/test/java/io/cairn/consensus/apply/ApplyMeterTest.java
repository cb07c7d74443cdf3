package io.cairn.consensus.apply;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.concurrent.SimulatedTime;
import io.cairn.consensus.ApplyGaps;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class ApplyMeterTest {
    private final List<String> recorded = new ArrayList<>();
    private final SimulatedTime time = new SimulatedTime();
    private final ApplyTimes times = new ApplyTimes() {
        @Override
        public void applied(long nanos) {
            recorded.add("apply " + TimeUnit.NANOSECONDS.toMillis(nanos));
        }

        @Override
        public void gap(long nanos, boolean snapshot) {
            recorded.add((snapshot ? "gap in snapshot " : "gap ") + TimeUnit.NANOSECONDS.toMillis(nanos));
        }
    };
    private final ApplyMeter meter = new ApplyMeter(times, time);

    private final long zero = time.nanoTime();

    private void at(long millis) {
        time.advance(Duration.ofMillis(millis).minusNanos(time.nanoTime() - zero));
    }

    private void begins(long atMillis) {
        at(atMillis);
        meter.begins();
    }

    private void applied(long atMillis, boolean more) {
        at(atMillis);
        meter.applied(10, 1, more);
    }

    @Test
    void shouldCountTheTimeBetweenTwoAppliesWhileWorkWaits() {
        begins(0);
        applied(1, true);
        begins(31);
        applied(33, false);
        assertEquals(List.of("apply 1", "gap 1", "apply 2", "gap 32"), recorded);
        assertEquals(20, meter.bytes());
    }

    @Test
    void shouldNotCountTimeWithoutWork() {
        begins(0);
        applied(1, false);
        begins(5000);
        applied(5002, false);
        assertEquals(List.of("apply 1", "gap 1", "apply 2", "gap 2"), recorded);
    }

    /** The committed entry was a no-op, and no work was pending after it. */
    @Test
    void shouldNotCountTimeAfterAnEntryThatHoldsNothing() {
        begins(0);
        applied(1, true);
        at(2);
        meter.skipped(false);
        begins(5000);
        applied(5002, false);
        assertEquals("gap 2", recorded.get(3));
    }

    @Test
    void shouldNotCountTheTimeOfAnInstall() {
        begins(0);
        applied(1, true);
        meter.forget();
        begins(5000);
        applied(5002, false);
        assertEquals("gap 2", recorded.get(3));
    }

    @Test
    void shouldCountTheGapsOfASnapshotByLength() {
        meter.countGaps();
        begins(0);
        applied(1, true);
        begins(4);
        applied(12, false);
        ApplyGaps gaps = meter.countedGaps();
        assertEquals(11_000, gaps.longestMicros());
        assertEquals(List.of(0L, 0L, 0L, 1L, 0L, 0L, 0L, 1L, 0L, 0L, 0L, 0L), gaps.counts(), "up to 1 ms, up to 25 ms");
        assertEquals("gap in snapshot 11", recorded.get(3));
        assertEquals(
                0, count(() -> {}).counts().stream().mapToLong(Long::longValue).sum());
    }

    /** A snapshot that blocks apply until it finishes must still show up as a stall. */
    @Test
    void shouldCountAGapThatIsStillOpenWhenTheSnapshotIsOver() {
        ApplyGaps gaps = count(() -> {
            begins(0);
            at(3000);
        });
        assertTrue(gaps.longestMicros() >= 3_000_000, "longest " + gaps.longestMicros());
        assertEquals(1, gaps.counts().get(gaps.counts().size() - 1));
        meter.applied(10, 1, false);
        assertTrue(recorded.get(1).startsWith("gap in snapshot 3"), recorded.get(1));
    }

    @Test
    void shouldEstimateTheReplayByTheSpeedOfANewJvm() {
        for (int i = 0; i < 2000; i++) {
            meter.begins();
            time.advance(Duration.ofNanos(20_000));
            meter.applied(300, 1, false);
        }

        assertTrue(meter.replayTime().toMillis() > 1000, meter.replayTime()::toString);
        assertTrue(meter.replayTime(2000).toMillis() > 1000, meter.replayTime(2000)::toString);
    }

    @Test
    void shouldEstimateTheReplayOfASlowEntryByItsMeasuredTime() {
        begins(0);
        applied(700, false);

        assertEquals(Duration.ofMillis(700), meter.replayTime());
    }

    private ApplyGaps count(Runnable meanwhile) {
        meter.countGaps();
        meanwhile.run();
        return meter.countedGaps();
    }
}
