package io.cairn.consensus.transfer;

import java.time.Duration;

/** Measures a transfer rate. One writer thread, any number of readers. Times are from a monotonic clock. */
final class TransferRate {
    /**
     * The length of a window of measurements. It is long enough for a meaningful rate, and short enough for the rate to
     * be current.
     */
    private static final long WINDOW_NANOS = Duration.ofSeconds(10).toNanos();

    private static final double NANOS_PER_SECOND = 1e9;

    /** The byte count at a point in time. */
    private record Mark(long nanos, long bytes) {}

    /** The starts of the previous and current windows, and the latest sample. The state is replaced atomically. */
    private record State(Mark from, Mark recent, Mark now) {}

    private volatile State state;

    /** @param bytes the initial byte count */
    TransferRate(long nanos, long bytes) {
        Mark start = new Mark(nanos, bytes);
        state = new State(start, start, start);
    }

    /** Records the current byte count, which decreases if some data turned out to be corrupt. */
    void at(long nanos, long bytes) {
        State before = state;
        Mark now = new Mark(nanos, bytes);
        boolean windowEnded = nanos - before.recent().nanos() >= WINDOW_NANOS;
        state = windowEnded ? new State(before.recent(), now, now) : new State(before.from(), before.recent(), now);
    }

    long bytes() {
        return state.now().bytes();
    }

    /** Returns the rate since the start of the previous window, or 0 if nothing arrived. */
    long bytesPerSecond(long nanos) {
        State known = state;
        long took = nanos - known.from().nanos();
        long arrived = known.now().bytes() - known.from().bytes();
        return took <= 0 || arrived <= 0 ? 0 : (long) (arrived * NANOS_PER_SECOND / took);
    }
}
