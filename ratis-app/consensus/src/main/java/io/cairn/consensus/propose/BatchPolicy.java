package io.cairn.consensus.propose;

import io.cairn.consensus.raft.Pipelining;

/**
 * Decides when waiting commands may be sent: as the next batch of a peer, or as the next entry of the leader.
 *
 * <p>Between distant peers, several batches or entries are in flight, at even intervals. Between nearby peers, every
 * entry has a fixed cost, so commands linger to let more commands join them. Clients that got their responses together
 * usually send again together. If the commands that queued up meanwhile were sent without waiting for these clients,
 * the clients would stay split into groups that alternate, and every peer would pay for an entry per group.
 *
 * <p>Only the leader knows how many commands to linger for, because etcd's clients send each request to a different
 * peer. The leader therefore has one small entry in flight, while a peer sends a few small batches that overlap and can share that entry. Large batches and entries never linger.
 *
 * <p>Times are monotonic nanoseconds. Thread-safe.
 */
final class BatchPolicy {
    /** A special wait time, which means that nothing may be sent until a batch or entry in flight has completed. */
    static final long FULL = Long.MAX_VALUE;

    /**
     * The number of overlapping batches that a peer sends per write latency. More batches cost more messages. With
     * fewer, the leader waits longer for the last batch.
     */
    static final int BATCHES_PER_LATENCY = 3;

    /**
     * The number of batches or entries that distant peers should be processing at a time, not counting those on the
     * network. Busy peers take longer, so they receive fewer and fuller batches or entries.
     */
    private static final int IN_PROCESSING = 2;

    /**
     * The number of large batches or entries in flight between nearby peers. Their fixed cost does not matter, so they
     * overlap to keep the network, the disks and the processors busy at the same time.
     */
    private static final int FULL_IN_FLIGHT_MAX = 4;

    private final boolean mayOverlap;
    private boolean overlaps;

    private int inFlight;

    /** Written under the lock, which an append that waits for the disk can hold indefinitely. Any thread may read it. */
    private volatile long bytesInFlight;

    private long sentNanos;
    private long latencyNanos;

    /** The number of commands to linger for until {@link #deadlineNanos}, or 0 if there is no reason to linger. */
    private int expected;

    private long deadlineNanos;

    /** The number of times that lingering timed out, minus the number of times that it did not. */
    private int misses;

    private long missedNanos;

    private BatchPolicy(boolean mayOverlap) {
        this.mayOverlap = mayOverlap;
    }

    static BatchPolicy ofPeer() {
        return new BatchPolicy(true);
    }

    static BatchPolicy ofLeader() {
        return new BatchPolicy(false);
    }

    /**
     * Returns how much longer the queued commands must wait: 0, a duration, or {@link #FULL}.
     *
     * @param roundTripNanos the network round-trip time, or 0 if the leader has not reported one. With 0, batches do
     *     not overlap, because such a leader might not keep them in order
     */
    synchronized long remaining(long roundTripNanos, int commands, long bytes, long nowNanos) {
        int depth = Pipelining.depth(roundTripNanos);
        overlaps = mayOverlap && depth == 1 && roundTripNanos != 0;
        boolean ordered = !mayOverlap || roundTripNanos != 0;
        if (ordered
                && bytes >= ProposalLimits.LINGER_BYTES_MAX
                && !hasInFlight(FULL_IN_FLIGHT_MAX, Pipelining.BYTES_MAX)) {
            return 0;
        }
        // Overlapping batches are limited to LINGER_BYTES_MAX in total, because the leader stops lingering once it has
        // that many bytes.
        if (overlaps
                ? hasInFlight(Pipelining.DEPTH_MAX, ProposalLimits.LINGER_BYTES_MAX)
                : hasInFlight(depth, Pipelining.BYTES_MAX)) {
            return FULL;
        }
        return depth == 1 ? linger(commands, bytes, nowNanos) : space(roundTripNanos, depth, bytes, nowNanos);
    }

    private boolean hasInFlight(int count, long bytes) {
        return inFlight >= count || bytesInFlight >= bytes;
    }

    private long linger(int commands, long bytes, long nowNanos) {
        boolean enough = expected > 0 ? commands >= expected : inFlight == 0;
        if (enough || overlaps && commands == 0 || bytes >= ProposalLimits.LINGER_BYTES_MAX) {
            return 0;
        }
        return Math.max(0, deadlineNanos - nowNanos);
    }

    /**
     * Spaces sends evenly. Otherwise the first clients of a burst would fill the window, and the rest would wait a
     * round trip.
     */
    private long space(long roundTripNanos, int depth, long bytes, long nowNanos) {
        if (inFlight == 0 || bytes >= ProposalLimits.BATCH_BYTES_GOAL) {
            return 0;
        }
        long interval = Math.max(roundTripNanos / depth, (latencyNanos - roundTripNanos) / IN_PROCESSING);
        return Math.max(0, sentNanos + interval - nowNanos);
    }

    long bytesInFlight() {
        return bytesInFlight;
    }

    /** Records that a batch or an entry was sent. */
    synchronized void sent(int commands, long bytes, long nowNanos) {
        inFlight++;
        bytesInFlight += bytes;
        sentNanos = nowNanos;
        if (overlaps) {
            expect(Math.max(0, expected - commands), overlapInterval(), nowNanos);
        } else if (expected > 0) {
            misses = commands < expected && nowNanos - deadlineNanos >= 0 ? misses + 1 : Math.max(0, misses - 1);
            missedNanos = nowNanos;
            expected = 0;
        }
    }

    /**
     * Records that a batch or an entry was applied, so that its clients are about to send again.
     *
     * @param sinceNanos the time at which the batch or entry was sent
     * @param waiting the number of commands that have queued up meanwhile
     */
    synchronized void completed(int commands, long bytes, long sinceNanos, int waiting, long nowNanos) {
        inFlight--;
        bytesInFlight -= bytes;
        latencyNanos = nowNanos - sinceNanos;
        if (overlaps) {
            boolean sameEntry = expected > 0 && nowNanos - deadlineNanos < 0;
            expect((sameEntry ? expected : waiting) + commands, overlapInterval(), nowNanos);
        } else if (inFlight == 0) {
            expectClients(commands + waiting, nowNanos);
        }
    }

    private long overlapInterval() {
        return Math.min(latencyNanos, ProposalLimits.LINGER.toNanos()) / BATCHES_PER_LATENCY;
    }

    private void expectClients(int clients, long nowNanos) {
        if (clients >= ProposalLimits.LINGER_FROM && !isPaused(nowNanos)) {
            // Wait for only seven eighths of the clients. Otherwise, every straggler would hold up the rest.
            expect(
                    Math.min(clients - clients / 8, ProposalLimits.LINGER_COMMANDS_MAX),
                    Math.min(ProposalLimits.LINGER_ROUND_TRIPS * latencyNanos, ProposalLimits.LINGER.toNanos()),
                    nowNanos);
        }
    }

    private void expect(int commands, long withinNanos, long nowNanos) {
        expected = commands;
        deadlineNanos = nowNanos + withinNanos;
    }

    /**
     * Returns whether lingering is paused. It pauses when it keeps timing out, because commands that arrive
     * independently of responses gain nothing from it.
     */
    private boolean isPaused(long nowNanos) {
        if (misses >= ProposalLimits.LINGER_MISSES_MAX
                && nowNanos - missedNanos >= ProposalLimits.LINGER_PAUSE.toNanos()) {
            misses = 0;
        }
        return misses >= ProposalLimits.LINGER_MISSES_MAX;
    }
}
