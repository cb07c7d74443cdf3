package io.cairn.consensus.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.cairn.common.concurrent.SimulatedTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SlowRequestsTest {
    private static final long SLOW = TimeUnit.MILLISECONDS.toNanos(300);

    private final List<String> lines = new ArrayList<>();
    private final SimulatedTime time = new SimulatedTime();
    private final SlowRequests slow = new SlowRequests(Duration.ofMillis(300), time, lines::add);

    @Test
    void shouldNotLogFastRequests() {
        slow.took(SLOW - 1, () -> "quick");
        assertEquals(List.of(), lines);
        slow.took(SLOW, () -> "a write");
        assertEquals(List.of("slow: a write"), lines);
    }

    @Test
    void shouldLogAtMostOnceASecondAndCountTheRest() {
        for (int i = 0; i <= 10; i++) {
            slow.took(SLOW, () -> "a write");
            time.advance(Duration.ofMillis(100));
        }

        assertEquals(List.of("slow: a write", "slow: a write; 9 similar lines suppressed"), lines);
    }
}
