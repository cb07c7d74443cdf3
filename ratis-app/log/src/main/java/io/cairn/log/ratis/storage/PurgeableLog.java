package io.cairn.log.ratis.storage;

import io.cairn.log.SnapshotControl.LogExtent;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The log's disk usage and purging. Thread-safe. */
public interface PurgeableLog {
    /** Last index in this peer's log. */
    long lastIndex();

    LogFiles files();

    /** The log on disk. */
    LogExtent extent() throws IOException;

    /** Makes Ratis query the reported position and purge the log up to it. Completes when the purge has started. */
    CompletableFuture<?> purge(Duration timeout);
}
