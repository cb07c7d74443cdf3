package io.cairn.consensus.node;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.common.concurrent.SimulatedTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class StallTimerTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final SimulatedTime time = new SimulatedTime();
    private long done = 7;
    private long available = 7;
    private final StallTimer timer = new StallTimer(() -> done, () -> available, time);

    private Duration afterAMinute() {
        timer.poll();
        time.advance(MINUTE);
        return timer.stalledFor();
    }

    @Test
    void shouldNotCountIdleTime() {
        assertEquals(Duration.ZERO, afterAMinute());
        available++;
        assertEquals(MINUTE, afterAMinute());
        done++;
        assertEquals(Duration.ZERO, afterAMinute());
    }

    @Test
    void shouldCountFromTheLastEntryThatWasFinishedHoweverManyWait() {
        available += 1000;
        afterAMinute();
        available += 1000;
        assertEquals(MINUTE.multipliedBy(2), afterAMinute());
        done++;
        assertEquals(MINUTE, afterAMinute());
    }
}
