package io.cairn.client.internal.engine;

import java.time.Duration;

/** Estimates how many jobs a worker can take ahead of its handlers, and whether its next job is about to arrive. */
final class Pace {
    /** How much work a worker takes ahead. */
    private static final Duration AHEAD = Duration.ofMillis(10);

    /** Jobs that follow each other within this time make the worker expect another one for as long. */
    static final Duration BUSY = Duration.ofMillis(50);

    /** The weight of the latest job in the mean is one divided by this. */
    private static final int SMOOTHING = 8;

    private long meanNanos;

    /** The jobs that the mean is based on. A worker takes no more than that ahead, so that it risks little on few samples. */
    private int samples;

    private long busyUntil;
    private boolean expectsJob;

    /** Records for how long a job has kept the next one from starting. */
    void ended(long nanos) {
        meanNanos = samples == 0 ? nanos : meanNanos + (nanos - meanNanos) / SMOOTHING;
        samples = Math.min(samples + 1, JobSource.TAKE_MAX);
    }

    /** Forgets the mean, because the jobs have turned out to be slower. */
    void reset() {
        samples = 0;
    }

    int ahead(int concurrency) {
        return (int) Math.min(samples, concurrency * AHEAD.toNanos() / Math.max(1, meanNanos));
    }

    /** Records the result of a take that has asked for this many jobs in all. */
    void taken(int jobs, int wanted, long now) {
        expectsJob = jobs > 0 && jobs < wanted && now < busyUntil;
        busyUntil = jobs > 0 ? now + BUSY.toNanos() : 0;
    }

    /** Returns whether the queue is probably empty, but not for long. */
    boolean expectsJob() {
        return expectsJob;
    }
}
