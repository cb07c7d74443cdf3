package io.cairn.common;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class WarningThrottleTest {
    private final AtomicLong nanos = new AtomicLong(-5);
    private final WarningThrottle throttle = new WarningThrottle(nanos::get);
    private final List<String> lines = new ArrayList<>();

    @Test
    void shouldLimitEveryWindowAndCountTheRest() {
        for (int i = 0; i < 3 * 100; i++) {
            nanos.set(i * WarningThrottle.WINDOW.toNanos() / 100);
            throttle.log(lines::add, "line");
        }

        assertEquals(3 * WarningThrottle.LINES_PER_WINDOW, lines.size());
        assertEquals("line (90 similar lines suppressed)", lines.get(2 * WarningThrottle.LINES_PER_WINDOW));
        assertEquals("line", lines.get(2 * WarningThrottle.LINES_PER_WINDOW + 1));
    }

    @Test
    void shouldKeepAMessageToOneShortLine() {
        throttle.log(lines::add, "a\r\nb");
        throttle.log(lines::add, "x".repeat(100_000));

        assertEquals(List.of("a??b", "x".repeat(WarningThrottle.LINE_CHARS_MAX) + "..."), lines);
    }
}
