package io.cairn.server.integrity;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.cairn.common.concurrent.SimulatedTime;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import org.junit.jupiter.api.Test;

class PaceTest {
    private final SimulatedTime time = new SimulatedTime();

    /** Returns how long a thousand reads take, in seconds. */
    private double read(long bytes, Duration each) {
        Throttle throttle = new Throttle(time, () -> {});
        long began = time.nanoTime();
        for (int i = 0; i < 1000; i++) {
            time.advance(each);
            throttle.accept(bytes);
        }
        assertEquals(1000 * bytes, throttle.bytes());
        return (time.nanoTime() - began) / 1e9;
    }

    @Test
    void shouldLimitTheBytesOfAFastDisk() {
        assertEquals(1000 / 32.0, read(1 << 20, Duration.ofNanos(100_000)), 0.01);
    }

    @Test
    void shouldLimitTheTimeOfSlowWork() {
        assertEquals(10, read(10, Duration.ofMillis(1)), 0.01);
    }

    @Test
    void shouldNotStarveOnABusyHost() {
        assertEquals(120, read(10, Duration.ofMillis(100)), 0.01);
    }

    @Test
    void shouldGiveUpDuringALongRest() {
        long began = time.nanoTime();
        Throttle throttle = new Throttle(time, () -> {
            if (time.nanoTime() - began > Duration.ofSeconds(1).toNanos()) {
                throw new CancellationException();
            }
        });
        time.advance(Duration.ofMillis(1));
        assertThrows(CancellationException.class, () -> throttle.accept(1L << 30));
        assertTrue(time.nanoTime() - began < Duration.ofSeconds(2).toNanos());
    }
}
