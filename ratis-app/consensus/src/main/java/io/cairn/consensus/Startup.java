package io.cairn.consensus;

import java.time.Duration;

/**
 * How a peer got its state back when it started.
 *
 * @param snapshotIndex the last entry of the snapshot that it started from, its own or another peer's; 0 if there was none
 * @param replayedEntries the entries that it applied until it had caught up. Those that its store had flushed since the snapshot do not count
 * @param took the time from opening the data directory until then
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
