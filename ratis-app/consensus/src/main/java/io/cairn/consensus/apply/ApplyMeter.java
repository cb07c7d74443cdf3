package io.cairn.consensus.apply;

import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.ApplyGaps;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Measures applied bytes, apply time and apply gaps. Written by the apply thread, read by any thread.
 *
 * <p>An apply gap is the time from when an entry could have been applied until it was applied. If the entry was already
 * committed when the previous apply ended, the gap starts at that time. Otherwise it starts when the apply thread picks
 * up the entry. Gaps therefore exclude idle time and include every stall while work is pending, during or between
 * applies.
 */
public final class ApplyMeter {
    private static final long NO_WORK = Long.MIN_VALUE;

    /**
     * The time that a new JVM needs to replay an entry, each of its commands, and each of its bytes. Measured with three
     * peers that start together on two cores. The speed of this process is no guide, because optimized code is over ten
     * times as fast.
     */
    private static final long COLD_ENTRY_NANOS = TimeUnit.MICROSECONDS.toNanos(800);

    private static final long COLD_COMMAND_NANOS = TimeUnit.MICROSECONDS.toNanos(30);
    private static final long COLD_BYTE_NANOS = 10;

    /** The moving average of the replay time covers about this many entries, so that one pause does not dominate it. */
    private static final int AVERAGED_ENTRIES = 1024;

    private final ApplyTimes times;
    private final Clock clock;
    private final AtomicLong bytes = new AtomicLong();
    private final AtomicLong replayNanos = new AtomicLong();
    private final AtomicLong averageReplayNanos = new AtomicLong(COLD_ENTRY_NANOS);

    private long begunAt;

    /** When the pending work started waiting. */
    private volatile long waitingSince = NO_WORK;

    private volatile @Nullable GapCount counting;
    private volatile long countedUntil;

    public ApplyMeter(ApplyTimes times, Clock clock) {
        this.clock = clock;
        this.countedUntil = clock.nanoTime();
        this.times = times;
    }

    void begins() {
        long nanos = clock.nanoTime();
        begunAt = nanos;
        if (waitingSince == NO_WORK) {
            waitingSince = nanos;
        }
    }

    /**
     * Records that an entry was applied.
     *
     * @param more whether an entry after this one is committed already
     */
    void applied(int encodedBytes, int commands, boolean more) {
        long nanos = clock.nanoTime();
        bytes.setRelease(bytes.get() + encodedBytes);
        times.applied(nanos - begunAt);
        // The measured time matters only for entries whose size does not show their cost, such as slow state machine
        // calls.
        addReplayTime(Math.max(
                nanos - begunAt, COLD_ENTRY_NANOS + commands * COLD_COMMAND_NANOS + encodedBytes * COLD_BYTE_NANOS));
        begunAt = nanos;
        closeGap(nanos);
        waitingSince = more ? nanos : NO_WORK;
    }

    private void addReplayTime(long nanos) {
        replayNanos.setRelease(replayNanos.get() + nanos);
        long average = averageReplayNanos.get();
        averageReplayNanos.setRelease(average + (nanos - average) / AVERAGED_ENTRIES);
    }

    private void closeGap(long nanos) {
        long since = waitingSince;
        GapCount count = counting;
        if (count != null) {
            count.add(nanos - since);
        }
        times.gap(nanos - since, count != null || since - countedUntil < 0);
    }

    /** Records an entry that has no data for the store. */
    void skipped(boolean more) {
        waitingSince = more ? clock.nanoTime() : NO_WORK;
    }

    /** Discards the open gap because the Raft log skips the pending entries. */
    void forget() {
        waitingSince = NO_WORK;
    }

    /** Returns the {@link Clock#nanoTime} at which the apply of the current entry began. For the apply thread only. */
    public long begunAt() {
        return begunAt;
    }

    /** Returns the encoded size of all batches that this process has applied. */
    public long bytes() {
        return bytes.getAcquire();
    }

    /** Estimates how long a restarted peer would take to apply all the entries that this process has applied. */
    public Duration replayTime() {
        return Duration.ofNanos(replayNanos.getAcquire());
    }

    /** Estimates how long a restarted peer would take to apply this many entries like the recent ones. */
    public Duration replayTime(long entries) {
        return Duration.ofNanos(averageReplayNanos.getAcquire()).multipliedBy(entries);
    }

    /** Starts counting gaps, including the gap that is currently open. Supports only one caller. */
    public void countGaps() {
        counting = new GapCount();
    }

    /** Returns the gaps since {@link #countGaps}. An open gap counts with its length so far. */
    public ApplyGaps countedGaps() {
        GapCount counted = counting;
        counting = null;
        long now = clock.nanoTime();
        countedUntil = now;
        if (counted == null) {
            throw new IllegalStateException("gaps are not being counted");
        }
        // This is read after counting stops, so that no gap is missed; a gap that closes right now may be counted
        // twice.
        long since = waitingSince;
        if (since != NO_WORK && now - since > 0) {
            counted.add(now - since);
        }
        return counted.now();
    }

    /** A histogram of gap lengths. Thread-safe. */
    static final class GapCount {
        private static final long NANOS_PER_MICRO = TimeUnit.MICROSECONDS.toNanos(1);

        private final AtomicLongArray counts = new AtomicLongArray(ApplyGaps.BOUNDS_MICROS.size() + 1);
        private final AtomicLong longestNanos = new AtomicLong();

        void add(long nanos) {
            // Round up, so that a gap above a bound never lands in the bucket below it.
            counts.incrementAndGet(ApplyGaps.bucket((nanos + NANOS_PER_MICRO - 1) / NANOS_PER_MICRO));
            longestNanos.accumulateAndGet(nanos, Math::max);
        }

        ApplyGaps now() {
            return new ApplyGaps(
                    LongStream.range(0, counts.length())
                            .map(i -> counts.get((int) i))
                            .boxed()
                            .toList(),
                    TimeUnit.NANOSECONDS.toMicros(longestNanos.get()));
        }
    }
}
