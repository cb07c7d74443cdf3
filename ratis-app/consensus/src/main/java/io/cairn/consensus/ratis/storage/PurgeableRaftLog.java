package io.cairn.consensus.ratis.storage;

import io.cairn.consensus.SnapshotControl.RaftLogExtent;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The log's disk usage and purging. Thread-safe. */
public interface PurgeableRaftLog {
    /** Last index in this peer's log. */
    long lastIndex();

    RaftLogFiles files();

    /** The log on disk. */
    RaftLogExtent extent() throws IOException;

    /** Makes Ratis query the reported position and purge the log up to it. Completes when the purge has started. */
    CompletableFuture<?> purge(Duration timeout);
}
