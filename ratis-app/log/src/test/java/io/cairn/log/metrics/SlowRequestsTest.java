package io.cairn.log.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class SlowRequestsTest {
    private static final long SLOW = TimeUnit.MILLISECONDS.toNanos(300);

    private final List<String> lines = new ArrayList<>();
    private final SlowRequests slow = new SlowRequests(Duration.ofMillis(300), lines::add);

    @Test
    void shouldSayNothingOfWhatIsQuick() {
        slow.took(SLOW - 1, () -> "quick");
        assertEquals(List.of(), lines);
        slow.took(SLOW, () -> "a write");
        assertEquals(List.of("slow: a write"), lines);
    }

    @Test
    void shouldSaySoAtMostOnceASecondAndCountTheRest() {
        long began = System.nanoTime();
        int asked = 0;
        while (lines.size() < 2) {
            slow.took(SLOW, () -> "a write");
            asked++;
        }
        assertTrue(System.nanoTime() - began >= TimeUnit.SECONDS.toNanos(1));
        assertEquals("slow: a write; " + (asked - 2) + " such lines were left out before it", lines.get(1));
    }
}
