package io.cairn.log;

import io.cairn.statemachine.Position;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Snapshots of this peer and the log that they bound. Safe for any thread. */
public interface SnapshotControl {
    /**
     * @param lastIncluded the log position that the snapshot restores to
     * @param revision the revision of its state
     * @param bytes total size of its files, including shared ones
     * @param createdMillis wall-clock time since the epoch
     */
    record Taken(Position lastIncluded, long revision, long bytes, long createdMillis) {}

    /** The log on disk: first and last index, bytes with preallocation. */
    record LogExtent(long firstIndex, long lastIndex, long bytes) {}

    /**
     * @param tookMicros time until the snapshot was durable
     * @param gaps apply gaps during that time
     */
    record Created(Taken snapshot, long tookMicros, ApplyGaps gaps, LogExtent before, LogExtent after) {}

    /** Some neighbouring log files, and what holds them: "open", "snapshot", "retained", "transfer" or "purging". */
    record LogPart(LogExtent extent, String heldBy, String why) {}

    /** Takes a snapshot now; done when the log has been purged behind it. Fails with {@link UnavailableException}. */
    CompletableFuture<Created> create();

    /** Finished snapshots, newest first. */
    List<Taken> list();

    /** Every log file on disk, oldest first, with its reason. */
    List<LogPart> explainLog();
}
