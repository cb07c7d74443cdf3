package io.cairn.store.logs;

import io.cairn.store.model.ClockStall;

/**
 * The time by which a queue measures deadlines and retries. These are all relative, so it need not agree with any other
 * clock. When the peers' clocks are set back, it continues at their rate, whereas the cluster's time stalls.
 *
 * @param millis the time of the queue's last command
 * @param offsetMillis how far the peers' clocks have been set back in total
 */
record QueueClock(long millis, long offsetMillis) {
    QueueClock advancedTo(long clockMillis) {
        long offset = Math.max(offsetMillis, millis - clockMillis);
        return new QueueClock(clockMillis + offset, offset);
    }

    /** Returns whether a clock has been set back since the last command. The time stands still until the next one. */
    boolean isAheadOf(long clockMillis) {
        return millis - offsetMillis - clockMillis > ClockStall.TOLERANCE.toMillis();
    }
}
