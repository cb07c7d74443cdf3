package io.cairn.consensus.ratis.storage;

import io.cairn.consensus.SnapshotControl.RaftLogExtent;
import io.cairn.consensus.ratis.storage.RaftLogFiles.Segment;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reports the disk usage of the Raft log, and purges it. Thread-safe. */
public interface PurgeableRaftLog {
    /** Returns the last index in this peer's Raft log. */
    long lastIndex();

    RaftLogFiles files();

    /**
     * Returns the index of an entry that this peer could not read for a follower and has not purged since, or 0 if
     * there is none.
     */
    long unreadableIndex();

    /** Returns the segments, oldest first, with the size of their entries. */
    List<Segment> segments() throws IOException;

    /** Returns the extent of the whole Raft log, with the size of its entries. */
    default RaftLogExtent extent() throws IOException {
        return RaftLogFiles.extent(segments(), lastIndex());
    }

    /** Makes the next entry begin a new segment, so that all earlier ones can be purged. */
    void closeSegment();

    /**
     * Makes Ratis query the current purge limit and purge the Raft log up to that limit. Completes when the purge has
     * started.
     */
    CompletableFuture<?> purge(Duration timeout);
}
