package io.cairn.log.propose;

/**
 * Decides how long commands wait for more to join them. Clients that got their responses together usually send again together.
 * If the commands that queued up meanwhile left without them, the clients would stay split into groups that take turns,
 * and every peer would pay for a log entry per group. Commands that arrive independently of responses gain nothing
 * from waiting, so lingering pauses when it keeps running out of time.
 *
 * <p>Used for a peer's batches and for the leader's entries. Times are monotonic nanoseconds. Not thread-safe.
 */
final class Linger {
    /** How many commands are worth waiting for; 0 for none. */
    private int expected;

    private long sentNanos;
    private int sentCommands;
    private long deadlineNanos;

    /** Waits that ran out of time, less those that did not. */
    private int misses;

    private long pausedNanos;

    /** Records that commands have left. */
    void sent(int commands, long nowNanos) {
        if (expected > 0) {
            misses = commands < expected && nowNanos - deadlineNanos >= 0 ? misses + 1 : Math.max(0, misses - 1);
            pausedNanos = nowNanos;
        }
        expected = 0;
        sentCommands = commands;
        sentNanos = nowNanos;
    }

    /**
     * Starts the wait for the clients of the commands last sent.
     *
     * @param waiting the number of commands that have queued up since
     */
    void responded(int waiting, long nowNanos) {
        int clients = sentCommands + waiting;
        if (clients >= ProposalLimits.LINGER_FROM && !isPaused(nowNanos)) {
            // Not for the last eighth, or every straggler would hold up the rest.
            expected = Math.min(clients - clients / 8, ProposalLimits.LINGER_COMMANDS_MAX);
            deadlineNanos = nowNanos
                    + Math.min(
                            ProposalLimits.LINGER_ROUND_TRIPS * (nowNanos - sentNanos),
                            ProposalLimits.LINGER.toNanos());
        }
    }

    private boolean isPaused(long nowNanos) {
        if (misses >= ProposalLimits.LINGER_MISSES_MAX
                && nowNanos - pausedNanos >= ProposalLimits.LINGER_PAUSE.toNanos()) {
            misses = 0;
        }
        return misses >= ProposalLimits.LINGER_MISSES_MAX;
    }

    /** Whether this many waiting commands and bytes are enough to leave before the deadline. */
    private boolean isEnough(int commands, long bytes) {
        return commands >= expected || bytes >= ProposalLimits.LINGER_BYTES_MAX;
    }

    /** How much longer these commands should wait, in nanoseconds; 0 if they should leave now. */
    long remaining(int commands, long bytes, long nowNanos) {
        return isEnough(commands, bytes) ? 0 : Math.max(0, deadlineNanos - nowNanos);
    }
}
