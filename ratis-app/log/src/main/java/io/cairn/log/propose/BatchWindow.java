package io.cairn.log.propose;

import io.cairn.log.raft.Pipelining;

/**
 * Decides when the next batch of a peer may leave. A nearby leader gets a few small batches while earlier ones are in
 * flight, so that they can share an entry. The peer cannot know how many commands to linger for, because etcd's clients
 * send each request to another peer; the leader can, but only if none is held up here. In all other cases, a
 * {@link Window} decides.
 *
 * <p>Times are monotonic nanoseconds. Thread-safe.
 */
final class BatchWindow {
    /** More batches cost more messages; with fewer, the leader waits longer for the last one. */
    static final int BATCHES_PER_LATENCY = 3;

    private final Window window = new Window();

    /** The commands that this peer expects before the next batch: as many as were responded to and are not back yet. */
    private int expected;

    private long lastEventNanos;
    private long intervalNanos;

    /**
     * How much longer the commands that wait must do so: 0, a duration, or {@link Window#FULL}.
     *
     * @param roundTripNanos 0 if the leader has reported none, and so may not keep overlapping batches in order
     */
    synchronized long remaining(long roundTripNanos, int commands, long bytes, long nowNanos) {
        if (roundTripNanos == 0 || Pipelining.depth(roundTripNanos) > 1) {
            return window.remaining(roundTripNanos, commands, bytes, nowNanos);
        }
        // The leader does not linger for more than these bytes.
        if (window.holds(Pipelining.DEPTH_MAX, ProposalLimits.LINGER_BYTES_MAX)) {
            return Window.FULL;
        }
        boolean enough = expected > 0 ? commands >= expected : window.isEmpty();
        if (enough || commands == 0 || bytes >= ProposalLimits.LINGER_BYTES_MAX) {
            return 0;
        }
        return Math.max(0, intervalNanos - (nowNanos - lastEventNanos));
    }

    synchronized void sent(int commands, long bytes, long nowNanos) {
        window.sent(commands, bytes, nowNanos);
        expected = Math.max(0, expected - commands);
        lastEventNanos = nowNanos;
    }

    synchronized void completed(InFlight batch, long nowNanos) {
        window.completed(batch.bytes().length, batch.sinceNanos(), batch.waitingAtEnd(), nowNanos);
        boolean sameEntry = expected > 0 && nowNanos - lastEventNanos < intervalNanos;
        expected = (sameEntry ? expected : batch.waitingAtEnd())
                + batch.batch().commands().size();
        intervalNanos = Math.min(nowNanos - batch.sinceNanos(), ProposalLimits.LINGER.toNanos()) / BATCHES_PER_LATENCY;
        lastEventNanos = nowNanos;
    }
}
