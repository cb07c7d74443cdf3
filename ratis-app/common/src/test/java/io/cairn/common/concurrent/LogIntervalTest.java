package io.cairn.common.concurrent;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class LogIntervalTest {
    private final SimulatedTime time = new SimulatedTime();

    @Test
    void shouldAllowOneMessagePerIntervalWithoutCatchingUp() {
        LogInterval interval = LogInterval.immediate(time);
        assertTrue(interval.tryAcquire());
        assertFalse(interval.tryAcquire());
        time.advance(LogInterval.DEFAULT.multipliedBy(5));
        assertTrue(interval.tryAcquire());
        assertFalse(interval.tryAcquire());
    }

    @Test
    void shouldLogNothingDuringAShortOperation() {
        LogInterval interval = LogInterval.delayed(time);
        time.advance(LogInterval.DEFAULT.minusNanos(1));
        assertFalse(interval.tryAcquire());
        time.advance(LogInterval.DEFAULT);
        assertTrue(interval.tryAcquire());
    }
}
