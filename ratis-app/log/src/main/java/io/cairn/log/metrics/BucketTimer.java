package io.cairn.log.metrics;

import com.codahale.metrics.Reservoir;
import com.codahale.metrics.Snapshot;
import com.codahale.metrics.Timer;
import io.cairn.common.concurrent.Clock;
import io.cairn.log.ApplyGaps;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.LongStream;

/**
 * A Dropwizard timer that is also a Prometheus histogram, whose fixed buckets can be aggregated across peers. An update
 * is three atomic additions, without the lock, allocation and clock reads of a default timer; rates and percentiles are
 * computed when they are read. Thread-safe.
 */
public final class BucketTimer extends Timer {
    private static final double NANOS_PER_SECOND = 1e9;

    /** etcd's disk buckets: 1 ms to 8.192 s in powers of two. */
    private static final int DISK_BUCKETS = 14;

    /** From 16 us to 4.2 s in powers of four: for durations that are usually short but may be long. */
    private static final int CALL_BUCKETS = 10;

    private final Samples samples;
    private final MovingRates rates;

    BucketTimer(Clock clock, long... boundsNanos) {
        this(new Samples(boundsNanos, new RecentDurations(clock)), clock);
    }

    private BucketTimer(Samples samples, Clock clock) {
        super(samples);
        this.samples = samples;
        this.rates = new MovingRates(samples::count, clock);
    }

    private static BucketTimer powers(long firstNanos, int factor, int buckets) {
        return new BucketTimer(
                Clock.SYSTEM,
                LongStream.iterate(firstNanos, bound -> bound * factor)
                        .limit(buckets)
                        .toArray());
    }

    /** Uses the buckets of etcd's disk histograms, so that etcd dashboards work. */
    public static BucketTimer forDisk() {
        return powers(1_000_000, 2, DISK_BUCKETS);
    }

    /** For calls and steps within a process. */
    public static BucketTimer forCalls() {
        return powers(16_000, 4, CALL_BUCKETS);
    }

    /** With the bounds of {@link ApplyGaps}. */
    static BucketTimer forGaps() {
        return new BucketTimer(
                Clock.SYSTEM,
                ApplyGaps.BOUNDS_MICROS.stream()
                        .mapToLong(TimeUnit.MICROSECONDS::toNanos)
                        .toArray());
    }

    @Override
    public void update(long duration, TimeUnit unit) {
        samples.update(unit.toNanos(duration));
    }

    @Override
    public long getCount() {
        return samples.count();
    }

    @Override
    public double getMeanRate() {
        return rates.mean();
    }

    @Override
    public double getOneMinuteRate() {
        return rates.over(MovingRates.Window.ONE_MINUTE);
    }

    @Override
    public double getFiveMinuteRate() {
        return rates.over(MovingRates.Window.FIVE_MINUTES);
    }

    @Override
    public double getFifteenMinuteRate() {
        return rates.over(MovingRates.Window.FIFTEEN_MINUTES);
    }

    /** The number of buckets, without the overflow bucket. */
    public int buckets() {
        return samples.boundsNanos.length;
    }

    public double boundSeconds(int bucket) {
        return samples.boundsNanos[bucket] / NANOS_PER_SECOND;
    }

    /** The non-cumulative count; the index after the last bucket is the overflow bucket. */
    public long countIn(int bucket) {
        return samples.counts[bucket].sum();
    }

    public double sumSeconds() {
        return samples.sumNanos.sum() / NANOS_PER_SECOND;
    }

    /** As the timer's reservoir, this also receives what the inherited {@code time} methods measure. */
    private static final class Samples implements Reservoir {
        private final long[] boundsNanos;
        private final LongAdder[] counts;
        private final LongAdder sumNanos = new LongAdder();
        private final RecentDurations recent;

        Samples(long[] boundsNanos, RecentDurations recent) {
            this.boundsNanos = boundsNanos;
            this.recent = recent;
            counts = new LongAdder[boundsNanos.length + 1];
            Arrays.setAll(counts, i -> new LongAdder());
        }

        @Override
        public void update(long nanos) {
            int at = Arrays.binarySearch(boundsNanos, nanos);
            counts[at >= 0 ? at : -at - 1].increment();
            sumNanos.add(nanos);
            recent.add(nanos);
        }

        long count() {
            return Arrays.stream(counts).mapToLong(LongAdder::sum).sum();
        }

        @Override
        public int size() {
            return getSnapshot().size();
        }

        @Override
        public Snapshot getSnapshot() {
            return recent.snapshot();
        }
    }
}
