package io.cairn.log.propose;

import io.cairn.log.raft.Pipelining;

/**
 * Decides when the next batch of a peer, or the next entry of a leader, may leave. Between nearby peers, one is in flight
 * at a time, and the next one lingers. Between distant peers, several are in flight, at even intervals.
 *
 * <p>Times are monotonic nanoseconds. Thread-safe.
 */
final class Window {
    /** Nothing may leave until something in flight has completed. */
    static final long FULL = Long.MAX_VALUE;

    /**
     * How many should be on the peers' disks and processors at a time, rather than on the network. Busy peers take longer,
     * and so get fewer and fuller ones.
     */
    private static final int IN_PROCESSING = 2;

    private final Linger linger = new Linger();

    private int inFlight;
    private long bytesInFlight;
    private long lastSentNanos;
    private long latencyNanos;

    /** How much longer the commands that wait must do so: 0, a duration, or {@link #FULL}. */
    synchronized long remaining(long roundTripNanos, int commands, long bytes, long nowNanos) {
        int depth = Pipelining.depth(roundTripNanos);
        if (holds(depth, Pipelining.BYTES_MAX)) {
            return FULL;
        }
        if (depth == 1) {
            return linger.remaining(commands, bytes, nowNanos);
        }
        if (inFlight == 0 || bytes >= ProposalLimits.BATCH_BYTES_GOAL) {
            return 0;
        }
        // Without intervals, the first clients of a burst would take all places, and the rest would wait a round trip.
        long interval = Math.max(roundTripNanos / depth, (latencyNanos - roundTripNanos) / IN_PROCESSING);
        return Math.max(0, lastSentNanos + interval - nowNanos);
    }

    /** Whether this many are in flight, or this many bytes. */
    synchronized boolean holds(int count, long bytes) {
        return inFlight >= count || bytesInFlight >= bytes;
    }

    synchronized boolean isEmpty() {
        return inFlight == 0;
    }

    synchronized void sent(int commands, long bytes, long nowNanos) {
        inFlight++;
        bytesInFlight += bytes;
        lastSentNanos = nowNanos;
        linger.sent(commands, nowNanos);
    }

    /** @param waiting the number of commands that have queued up meanwhile */
    synchronized void completed(long bytes, long sentNanos, int waiting, long nowNanos) {
        inFlight--;
        bytesInFlight -= bytes;
        latencyNanos = nowNanos - sentNanos;
        if (inFlight == 0) {
            linger.responded(waiting, nowNanos);
        }
    }
}
