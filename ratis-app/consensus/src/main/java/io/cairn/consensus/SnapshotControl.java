package io.cairn.consensus;

import io.cairn.store.model.EntryId;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;

/** Snapshots of this peer and the log that they bound. Thread-safe. */
public interface SnapshotControl {
    /**
     * A durable snapshot.
     *
     * @param lastIncluded the last log entry that it covers
     * @param revision the revision of its state
     * @param bytes total size of its files, including shared ones
     * @param createdMillis wall-clock time since the epoch
     */
    record SnapshotMetadata(EntryId lastIncluded, long revision, long bytes, long createdMillis) {}

    /** The log on disk: first and last index, bytes with preallocation. */
    record RaftLogExtent(long firstIndex, long lastIndex, long bytes) {}

    /**
     * The outcome of {@link #create}.
     *
     * @param tookMicros time until the snapshot was durable
     * @param gaps apply gaps during that time
     * @param before the log before the snapshot
     * @param after the log after the purge
     */
    record SnapshotResult(
            SnapshotMetadata snapshot, long tookMicros, ApplyGaps gaps, RaftLogExtent before, RaftLogExtent after) {}

    /**
     * A log segment and why it is still on disk.
     *
     * @param heldBy "open", "snapshot", "retained", "transfer" or "purging"
     * @param reason an explanation for operators
     */
    record SegmentStatus(RaftLogExtent extent, String heldBy, String reason) {}

    /** Takes a snapshot now; completes when the log has been purged up to it. Fails with {@link UnavailableException}. */
    CompletableFuture<SnapshotResult> create();

    /** Like {@link #create}, but leaves the purge to the schedule, which retains entries for whoever reads the log. */
    CompletableFuture<SnapshotMetadata> createWithoutPurge();

    /**
     * Reads all snapshots. Sets those aside that are corrupt, and takes a new one. Blocks.
     *
     * @param throttle told the size of each read; may block, or throw to give up
     * @return a description of each one that was corrupt
     * @throws IOException if one cannot be read or replaced
     */
    List<String> verify(LongConsumer throttle) throws IOException;

    /** Finished snapshots, newest first. */
    List<SnapshotMetadata> list();

    /** Every log segment on disk, oldest first. */
    List<SegmentStatus> explainRaftLog();
}
