package io.cairn.consensus.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class BucketTimerTest {
    private final BucketTimer timer = new BucketTimer(1_000, 1_000_000);

    @Test
    void shouldCountEachDurationInTheFirstBucketThatHoldsIt() {
        LongStream.of(0, 1_000, 1_001, 1_000_001).forEach(nanos -> timer.update(nanos, TimeUnit.NANOSECONDS));

        assertEquals(List.of(2L, 1L, 1L), List.of(timer.countIn(0), timer.countIn(1), timer.countIn(2)));
    }

    @Test
    void shouldCountWhatTheInheritedMethodsMeasure() {
        timer.time().stop();
        timer.time(() -> {});

        assertEquals(2, timer.countIn(0) + timer.countIn(1) + timer.countIn(2));
    }

    @Test
    void shouldReportPercentilesToDropwizardsReporters() {
        timer.update(Duration.ofMillis(7));

        assertEquals(7e6, timer.getSnapshot().getMedian());
    }
}
