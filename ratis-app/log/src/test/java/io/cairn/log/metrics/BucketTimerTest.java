package io.cairn.log.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.codahale.metrics.Clock;
import com.codahale.metrics.Meter;
import com.sun.management.ThreadMXBean;
import io.cairn.common.concurrent.SimulatedTime;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BucketTimerTest {
    private final SimulatedTime time = new SimulatedTime();
    private final BucketTimer timer = new BucketTimer(time, 1_000, 1_000_000);

    @Test
    void shouldReportEveryDurationWithinSevenPercent() {
        for (long nanos = 128; nanos < TimeUnit.MINUTES.toNanos(4); nanos += nanos / 50) {
            BucketTimer one = new BucketTimer(time);
            one.update(nanos, TimeUnit.NANOSECONDS);
            assertEquals((double) nanos, one.getSnapshot().getMedian(), 0.07 * nanos);
        }
    }

    @Test
    void shouldCountDurationsOutsideItsRangeAndThoseOfInheritedMethods() {
        timer.update(0, TimeUnit.SECONDS);
        timer.update(Duration.ofDays(1));
        timer.time().stop();
        timer.time(() -> {});

        assertEquals(4, timer.getCount());
        assertEquals(4, timer.countIn(0) + timer.countIn(1) + timer.countIn(2));
        assertTrue(timer.getSnapshot().getMax() > TimeUnit.MINUTES.toNanos(4));
    }

    @Test
    void shouldFavorRecentDurationsAndForgetOldOnes() {
        record(100, Duration.ofSeconds(1));
        assertEquals(1e9, timer.getSnapshot().getMedian(), 7e7);
        assertEquals(1e9, timer.getSnapshot().getMedian(), 7e7, "a second reporter sees the same");

        time.advance(Duration.ofMinutes(2));
        record(50, Duration.ofMillis(1));
        assertEquals(1e6, timer.getSnapshot().getMedian(), 7e4);
        assertEquals(1e9, timer.getSnapshot().get99thPercentile(), 7e7);

        time.advance(Duration.ofMinutes(15));
        assertEquals(0, timer.getSnapshot().getMax());
        assertEquals(150, timer.getCount());
    }

    /** The load changes between reads, which come as rarely as those of a reporter. */
    @ParameterizedTest
    @ValueSource(ints = {10, 60})
    void shouldHaveTheRatesOfAStockMeter(int readIntervalSeconds) {
        Meter stock = new Meter(new Clock() {
            @Override
            public long getTick() {
                return time.nanoTime();
            }
        });
        // Dropwizard's tick is due only after more than five seconds.
        time.advance(Duration.ofNanos(1));
        for (int perSecond : new int[] {100, 100, 500, 0, 0, 20}) {
            for (int second = 0; second < readIntervalSeconds; second++) {
                record(perSecond, Duration.ofMillis(1));
                stock.mark(perSecond);
                time.advance(Duration.ofSeconds(1));
            }
            assertEquals(stock.getMeanRate(), timer.getMeanRate(), 1);
            assertEquals(stock.getOneMinuteRate(), timer.getOneMinuteRate(), 10);
            assertEquals(stock.getFiveMinuteRate(), timer.getFiveMinuteRate(), 3);
            assertEquals(stock.getFifteenMinuteRate(), timer.getFifteenMinuteRate(), 1);
        }
    }

    @Test
    void shouldNotAllocateForAnUpdate() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        Duration each = Duration.ofMillis(1);
        int updates = 100_000;
        record(updates, each);

        long before = threads.getCurrentThreadAllocatedBytes();
        record(updates, each);

        assertTrue(threads.getCurrentThreadAllocatedBytes() - before < updates);
    }

    private void record(int times, Duration each) {
        for (int i = 0; i < times; i++) {
            timer.update(each.toNanos(), TimeUnit.NANOSECONDS);
        }
    }
}
