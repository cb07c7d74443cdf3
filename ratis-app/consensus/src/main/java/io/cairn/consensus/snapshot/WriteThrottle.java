package io.cairn.consensus.snapshot;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Throttles writes while a voter fetches a snapshot, if the Raft log filled up and had to be purged during that voter's
 * previous attempt.
 *
 * <p>On the first attempt, writes have priority. The Raft log is retained until it is full and is then purged, and the
 * receiver starts over with the files that have changed. If the receiver cannot fetch those before the Raft log fills
 * again, this would repeat forever. From the second attempt on, the growth of the Raft log is therefore limited, so
 * that the remaining space lasts until the transfer is complete.
 *
 * <p>The {@link SnapshotSchedule} updates the throttle, and any thread may query it.
 */
final class WriteThrottle {
    private static final Logger LOG = LoggerFactory.getLogger(WriteThrottle.class);

    /**
     * The safety factor by which the remaining time of a transfer is multiplied. That time is only an estimate, and the
     * receiver must then open the files and catch up.
     */
    private static final int TIMES_ESTIMATE = 2;

    private static final long AT_LEAST_MILLIS = Duration.ofSeconds(5).toMillis();

    /**
     * Maximum delay between entries, so that writes complete well before clients time out. However little space is
     * left, one entry per second is appended, and it contains the writes that have queued up meanwhile.
     */
    private static final long DELAY_MAX_NANOS = Duration.ofSeconds(1).toNanos();

    private static final long NO_LIMIT = Long.MAX_VALUE;

    private volatile long bytesPerSecond = NO_LIMIT;

    /**
     * @param headroomBytes how much the Raft log may grow before it is purged regardless of holds
     * @param needMillis how much longer receivers need the Raft log; see {@link RaftLogHolds#remainingCatchUpMillis}
     */
    void update(long headroomBytes, long needMillis) {
        long before = bytesPerSecond;
        if (needMillis < 0) {
            bytesPerSecond = NO_LIMIT;
        } else {
            long lasting = TIMES_ESTIMATE * needMillis + AT_LEAST_MILLIS;
            double rate = Math.max(0, headroomBytes) * (double) TimeUnit.SECONDS.toMillis(1) / lasting;
            bytesPerSecond = Math.max(1, (long) rate);
        }
        if ((before == NO_LIMIT) != (bytesPerSecond == NO_LIMIT)) {
            LOG.info(
                    needMillis < 0
                            ? "writes are no longer throttled"
                            : "throttling writes: the Raft log was purged during the previous snapshot transfer to a peer");
        }
    }

    /** Returns how long to delay the next Raft log entry after an entry of the given size. */
    long delayNanos(long entryBytes) {
        long limit = bytesPerSecond;
        return limit == NO_LIMIT
                ? 0
                : (long) Math.min((double) DELAY_MAX_NANOS, entryBytes * (double) TimeUnit.SECONDS.toNanos(1) / limit);
    }
}
