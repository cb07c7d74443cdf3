package io.cairn.consensus.propose;

import io.cairn.consensus.raft.Pipelining;

/**
 * Decides when the commands that wait may leave: as the next batch of a peer, or as the next entry of the leader.
 *
 * <p>Between distant peers, several batches or entries are in flight, at even intervals. Between nearby peers, every entry has a
 * fixed cost, so commands linger for others to join them. Clients that got their responses together usually send again together. If
 * the commands that queued up meanwhile left without them, the clients would stay split into groups that take turns, and every peer
 * would pay for an entry per group.
 *
 * <p>Only the leader can tell how many commands to linger for, because etcd's clients send each request to another peer. So the
 * leader has one entry in flight, while a peer sends a few small batches that overlap and can share that entry.
 *
 * <p>Times are monotonic nanoseconds. Thread-safe.
 */
final class BatchPolicy {
    /** Nothing may leave until something in flight has completed. */
    static final long FULL = Long.MAX_VALUE;

    /** More overlapping batches cost more messages; with fewer, the leader waits longer for the last one. */
    static final int BATCHES_PER_LATENCY = 3;

    /**
     * How many should be on the disks and processors of distant peers at a time, rather than on the network. Busy peers take longer,
     * and so get fewer and fuller ones.
     */
    private static final int IN_PROCESSING = 2;

    private final boolean mayOverlap;
    private boolean overlaps;

    private int inFlight;
    private long bytesInFlight;
    private long sentNanos;
    private long latencyNanos;

    /** How many commands are worth lingering for, and until when; 0 for none. */
    private int expected;

    private long deadlineNanos;

    /** How often lingering has run out of time, less how often it has not. */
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
     * How much longer the commands that wait must do so: 0, a duration, or {@link #FULL}.
     *
     * @param roundTripNanos 0 if the leader has reported none, and so may not keep overlapping batches in order
     */
    synchronized long remaining(long roundTripNanos, int commands, long bytes, long nowNanos) {
        int depth = Pipelining.depth(roundTripNanos);
        overlaps = mayOverlap && depth == 1 && roundTripNanos != 0;
        // The leader does not linger for more than LINGER_BYTES_MAX.
        if (overlaps
                ? holds(Pipelining.DEPTH_MAX, ProposalLimits.LINGER_BYTES_MAX)
                : holds(depth, Pipelining.BYTES_MAX)) {
            return FULL;
        }
        return depth == 1 ? linger(commands, bytes, nowNanos) : space(roundTripNanos, depth, bytes, nowNanos);
    }

    private boolean holds(int count, long bytes) {
        return inFlight >= count || bytesInFlight >= bytes;
    }

    private long linger(int commands, long bytes, long nowNanos) {
        boolean enough = expected > 0 ? commands >= expected : inFlight == 0;
        if (enough || overlaps && commands == 0 || bytes >= ProposalLimits.LINGER_BYTES_MAX) {
            return 0;
        }
        return Math.max(0, deadlineNanos - nowNanos);
    }

    /** Without intervals, the first clients of a burst would take all places, and the rest would wait a round trip. */
    private long space(long roundTripNanos, int depth, long bytes, long nowNanos) {
        if (inFlight == 0 || bytes >= ProposalLimits.BATCH_BYTES_GOAL) {
            return 0;
        }
        long interval = Math.max(roundTripNanos / depth, (latencyNanos - roundTripNanos) / IN_PROCESSING);
        return Math.max(0, sentNanos + interval - nowNanos);
    }

    /** Records that a batch or an entry has left. */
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
     * Records that a batch or an entry was applied, so that its clients are about to return.
     *
     * @param sinceNanos when it left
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
            // Not the last eighth, or every straggler would hold up the rest.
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

    /** Commands that arrive independently of responses gain nothing from lingering, so it pauses when it keeps running out of time. */
    private boolean isPaused(long nowNanos) {
        if (misses >= ProposalLimits.LINGER_MISSES_MAX
                && nowNanos - missedNanos >= ProposalLimits.LINGER_PAUSE.toNanos()) {
            misses = 0;
        }
        return misses >= ProposalLimits.LINGER_MISSES_MAX;
    }
}
