package io.cairn.common.concurrent;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class BackoffTest {
    private static final Duration FIRST = Duration.ofSeconds(1);
    private static final Duration MAX = Duration.ofSeconds(5);

    @Test
    void shouldDoubleUpToTheMaximumAndStartAgainAfterAReset() {
        Backoff backoff = new Backoff(FIRST, MAX);
        assertEquals(
                List.of(1L, 2L, 4L, 5L, 5L),
                Stream.generate(backoff::next).limit(5).map(Duration::toSeconds).toList());
        backoff.reset();
        assertEquals(FIRST, backoff.next());
    }

    @Test
    void shouldNotOverflowAfterAnyNumberOfFailures() {
        assertEquals(MAX, Backoff.delay(FIRST, MAX, Long.MAX_VALUE));
    }
}
