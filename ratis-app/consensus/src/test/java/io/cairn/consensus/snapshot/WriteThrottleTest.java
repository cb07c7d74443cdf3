package io.cairn.consensus.snapshot;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class WriteThrottleTest {
    private static final long MIB = 1 << 20;

    private final WriteThrottle throttle = new WriteThrottle();

    @Test
    void shouldNotDelayWritesUnlessATransferWasOutrun() {
        assertEquals(0, throttle.delayNanos(MIB));
        throttle.update(0, -1);
        assertEquals(0, throttle.delayNanos(MIB));
    }

    @Test
    void shouldMakeTheHeadroomLastTwiceTheEstimate() {
        throttle.update(25 * MIB, 10_000);
        assertEquals(TimeUnit.MILLISECONDS.toNanos(1000), throttle.delayNanos(MIB), "25 MiB in 25 s");
        assertEquals(TimeUnit.MILLISECONDS.toNanos(500), throttle.delayNanos(MIB / 2));
        throttle.update(25 * MIB, -1);
        assertEquals(0, throttle.delayNanos(MIB));
    }

    @Test
    void shouldDelayAnEntryByAtMostOneSecond() {
        throttle.update(-5, 1_000_000);
        assertEquals(TimeUnit.SECONDS.toNanos(1), throttle.delayNanos(1000));
    }

    /** Even if the estimate stays off by half, the log never exceeds its space as long as entry sizes are typical. */
    @Test
    void shouldNotExhaustTheHeadroomAtTheMaximumRate() {
        long headroom = 24 * MIB;
        long needMillis = 60_000;
        long entry = 64 << 10;
        long nanos = 0;
        while (nanos < TimeUnit.MILLISECONDS.toNanos(2 * needMillis)) {
            long leftMillis = Math.max(0, needMillis - TimeUnit.NANOSECONDS.toMillis(nanos) / 2);
            throttle.update(headroom, leftMillis);
            headroom -= entry;
            nanos += throttle.delayNanos(entry);
        }
        assertTrue(headroom > 0, "headroom " + headroom);
    }
}
