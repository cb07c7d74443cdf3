package io.cairn.consensus.ratis.rpc;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class RoundTripTest {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private final RoundTrip roundTrip = new RoundTrip();
    private long now = -5 * SECOND;

    private long afterHeartbeats(long seconds, long nanos) {
        for (long i = 0; i < seconds; i++) {
            now += SECOND;
            roundTrip.record(now - nanos, now);
        }
        return roundTrip.nanos().orElseThrow();
    }

    @Test
    void shouldFallImmediatelyAndRiseOnlyIfTheDelayLasts() {
        long period = RoundTrip.PERIOD.toSeconds();
        assertEquals(OptionalLong.empty(), roundTrip.nanos());
        assertEquals(900, afterHeartbeats(3, 900));
        assertEquals(100, afterHeartbeats(1, 100));
        assertEquals(100, afterHeartbeats(period, 500));
        assertEquals(500, afterHeartbeats(period, 500));
    }
}
