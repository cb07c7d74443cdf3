package io.cairn.consensus;

import io.cairn.store.model.EntryId;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongConsumer;
import java.util.function.LongFunction;

/** Snapshots of this peer, which bound the size of the Raft log. Thread-safe. */
public interface SnapshotControl {
    /**
     * A durable snapshot.
     *
     * @param lastIncluded the last Raft log entry that it covers
     * @param revision the revision of the store in the snapshot
     * @param bytes total size of the snapshot's files, including shared files
     * @param createdMillis the wall-clock time of creation, in milliseconds since the epoch
     */
    record SnapshotMetadata(EntryId lastIncluded, long revision, long bytes, long createdMillis) {}

    /** A part of the Raft log: its first and last index, and its size in bytes. */
    record RaftLogExtent(long firstIndex, long lastIndex, long bytes) {}

    /**
     * The outcome of {@link #create}.
     *
     * @param tookMicros time until the snapshot was durable
     * @param gaps apply gaps during that time
     * @param before the Raft log before the snapshot
     * @param after the Raft log after the purge
     * @param heldBy why the purge fell short, for operators; empty if it did not
     */
    record SnapshotResult(
            SnapshotMetadata snapshot,
            long tookMicros,
            ApplyGaps gaps,
            RaftLogExtent before,
            RaftLogExtent after,
            String heldBy) {}

    /**
     * A Raft log segment and why it is still on disk.
     *
     * @param heldBy "open", "snapshot", "retained", "transfer" or "archive"
     * @param reason an explanation for operators
     */
    record SegmentStatus(RaftLogExtent extent, String heldBy, String reason) {}

    /**
     * Takes a snapshot now; completes when the Raft log has been purged up to it. Fails with
     * {@link UnavailableException}.
     */
    CompletableFuture<SnapshotResult> create();

    /**
     * Like {@link #create}, but purges the segment that is being written too, so that only the entries after the call
     * remain. Proposes an empty entry, and waits a few seconds at most for followers and backups that need earlier ones.
     *
     * @param needed says why the Raft log up to an index must be kept; if it still does after the wait, the call fails with {@link RaftLogKeptException}
     */
    CompletableFuture<SnapshotResult> truncate(LongFunction<Optional<String>> needed);

    /** A snapshot was taken, but the Raft log was not purged, and will not be without an operator. The message says why. */
    final class RaftLogKeptException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        public RaftLogKeptException(String reason) {
            super(reason);
        }
    }

    /** Retains the entries after an index for a few seconds, because a continuous backup is about to read them. */
    void retainForArchive(long schedule, long index);

    /**
     * Like {@link #create}, but leaves the purge to the schedule, which retains entries for whoever reads the Raft log.
     */
    CompletableFuture<SnapshotMetadata> createWithoutPurge();

    /**
     * Verifies all snapshots. Sets corrupt snapshots aside and takes a new snapshot to replace them. Blocks.
     *
     * @param throttle a callback that receives the size of each read; may block, or throw to abort
     * @return a description of each corrupt snapshot
     * @throws IOException if a snapshot cannot be read or replaced
     */
    List<String> verify(LongConsumer throttle) throws IOException;

    /** Finished snapshots, newest first. */
    List<SnapshotMetadata> list();

    /** Every Raft log segment on disk, oldest first. */
    List<SegmentStatus> explainRaftLog();
}
