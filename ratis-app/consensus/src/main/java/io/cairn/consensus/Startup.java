package io.cairn.consensus;

import java.time.Duration;

/**
 * Describes how a peer recovered its state at startup.
 *
 * @param snapshotIndex the last entry of the snapshot that it started from, which may have come from another peer; 0 if
 *     there was none
 * @param replayedEntries the number of entries that it applied to catch up, excluding the entries that its store had
 *     already flushed after the snapshot
 * @param took the time from opening the data directory until the peer had caught up
 */
public record Startup(long snapshotIndex, long replayedEntries, Duration took) {
    @Override
    public String toString() {
        return "recovered "
                + (snapshotIndex == 0 ? "without a snapshot" : "from the snapshot at entry " + snapshotIndex)
                + " and replayed " + replayedEntries + (replayedEntries == 1 ? " entry" : " entries") + " in "
                + took.toMillis() + " ms";
    }
}
