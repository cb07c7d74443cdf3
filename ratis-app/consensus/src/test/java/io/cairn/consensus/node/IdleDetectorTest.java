package io.cairn.consensus.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.concurrent.IdleBackoff;
import io.cairn.common.concurrent.SimulatedTime;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the detector together with the {@link IdleBackoff} that it drives. */
class IdleDetectorTest {
    private static final Duration PERIOD = Duration.ofMillis(100);
    private static final Duration POLL_INTERVAL = IdleDetector.pollInterval(Duration.ofSeconds(1));

    private final SimulatedTime time = new SimulatedTime();
    private final IdleBackoff backoff = new IdleBackoff();
    private long lastIndex = 1;
    private boolean healthy = true;
    private int runs;

    @BeforeEach
    void start() {
        time.newScheduler().every(POLL_INTERVAL, new IdleDetector(() -> lastIndex, () -> healthy, backoff, time)::poll);
        backoff.applyTo(time.newScheduler()).every(PERIOD, () -> runs++);
    }

    private int runsWithin(Duration duration) {
        runs = 0;
        time.advance(duration);
        return runs;
    }

    private void becomeIdle() {
        assertEquals(90, runsWithin(IdleDetector.IDLE_AFTER.minusSeconds(1)));
        time.advance(Duration.ofSeconds(4));
        int idleRuns = runsWithin(Duration.ofSeconds(100));
        assertTrue(idleRuns >= 100 && idleRuns <= 126, idleRuns + " runs");
    }

    @Test
    void shouldRunATaskLessOftenUntilThereIsAnEntry() {
        for (int round = 0; round < 3; round++) {
            becomeIdle();
            lastIndex++;
            time.advance(POLL_INTERVAL);
            assertEquals(1, runsWithin(PERIOD));
        }
    }

    @Test
    void shouldKeepTheUsualPeriodForAsLongAsThePeerIsNotHealthy() {
        becomeIdle();
        healthy = false;
        time.advance(POLL_INTERVAL);
        assertEquals(1000, runsWithin(Duration.ofSeconds(100)));
    }
}
