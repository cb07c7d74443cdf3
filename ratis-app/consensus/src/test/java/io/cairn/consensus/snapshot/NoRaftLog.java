package io.cairn.consensus.snapshot;

import io.cairn.consensus.ratis.RatisLog;
import io.cairn.consensus.ratis.storage.PurgeableRaftLog;
import io.cairn.consensus.ratis.storage.RaftLogFiles;
import io.cairn.consensus.ratis.storage.RaftLogFiles.Segment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;

/** An empty log for cluster 9 that is never purged. */
record NoRaftLog(Path directory) implements PurgeableRaftLog {
    static NoRaftLog in(Path directory) throws IOException {
        Files.createDirectories(directory.resolve(new UUID(9, ~9).toString()).resolve("current"));
        return new NoRaftLog(directory);
    }

    @Override
    public long lastIndex() {
        return 0;
    }

    @Override
    public RaftLogFiles files() {
        return RatisLog.files(directory, 9);
    }

    @Override
    public List<Segment> segments() throws IOException {
        return files().segments(lastIndex());
    }

    @Override
    public long unreadableIndex() {
        return 0;
    }

    @Override
    public void closeSegment() {}

    @Override
    public CompletableFuture<?> purge(Duration timeout) {
        return CompletableFuture.failedFuture(new ExecutionException(new IOException("no log")));
    }
}
