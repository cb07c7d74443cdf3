package io.cairn.consensus.ratis.storage;

import io.cairn.consensus.SnapshotControl.RaftLogExtent;
import io.cairn.consensus.ratis.storage.RaftLogFiles.Segment;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The log's disk usage and purging. Thread-safe. */
public interface PurgeableRaftLog {
    /** Last index in this peer's log. */
    long lastIndex();

    RaftLogFiles files();

    /** The index of an entry that this peer could not read for a follower and has not purged since; 0 if there is none. */
    long unreadableIndex();

    /** The log's segments, oldest first, with the size of their entries. */
    List<Segment> segments() throws IOException;

    /** The whole log, with the size of its entries. */
    default RaftLogExtent extent() throws IOException {
        return RaftLogFiles.extent(segments(), lastIndex());
    }

    /** Makes the next entry begin a new segment, so that all earlier ones can be purged. */
    void closeSegment();

    /** Makes Ratis query the reported position and purge the log up to it. Completes when the purge has started. */
    CompletableFuture<?> purge(Duration timeout);
}
