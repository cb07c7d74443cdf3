package io.cairn.consensus.snapshot;

import io.cairn.consensus.SnapshotControl.RaftLogExtent;
import io.cairn.consensus.apply.ApplyProgress;
import io.cairn.consensus.ratis.RatisLog;
import io.cairn.consensus.ratis.storage.PurgeableRaftLog;
import io.cairn.consensus.ratis.storage.RaftLogFiles;
import io.cairn.consensus.ratis.storage.RaftLogFiles.Segment;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Mimics Ratis' segment names, sizes and purge rule. A purge deletes only whole, closed segments, up to the purge limit
 * of {@link ApplyProgress}.
 */
final class RaftLogOnDisk implements PurgeableRaftLog {
    private static final long CLUSTER = 9;

    private final Path directory;
    private final Path current;
    private final ApplyProgress progress;
    private volatile long lastIndex;

    volatile long unreadable;

    /** How many of the next purges fail. */
    final AtomicInteger failingPurges = new AtomicInteger();

    /** @param progress reports how far the Raft log may be purged */
    RaftLogOnDisk(Path directory, ApplyProgress progress) throws IOException {
        this.directory = directory;
        this.progress = progress;
        this.current = directory.resolve(new UUID(CLUSTER, ~CLUSTER).toString()).resolve("current");
        Files.createDirectories(current);
        Files.createFile(current.resolve("raft-meta"));
    }

    /** Deletes the log, which must be empty. */
    void delete() throws IOException {
        Files.delete(current.resolve("raft-meta"));
        Files.delete(current);
    }

    /** Adds a full segment covering these entries. Uses no real disk space. */
    void addFile(long firstIndex, long last) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path(firstIndex, last).toFile(), "rw")) {
            file.setLength(RatisLog.SEGMENT_BYTES);
        }
        lastIndex = last;
    }

    private Path path(long firstIndex, long last) {
        return current.resolve("log_" + (firstIndex - 1) + "-" + (last - 1));
    }

    @Override
    public long lastIndex() {
        return lastIndex;
    }

    @Override
    public RaftLogFiles files() {
        return RatisLog.files(directory, CLUSTER);
    }

    @Override
    public List<Segment> segments() throws IOException {
        return files().segments(lastIndex());
    }

    @Override
    public long unreadableIndex() {
        return unreadable > progress.purgeLimit().reported().index() ? unreadable : 0;
    }

    @Override
    public void closeSegment() {}

    @Override
    public CompletableFuture<?> purge(Duration timeout) {
        if (failingPurges.getAndDecrement() > 0) {
            return CompletableFuture.failedFuture(new IOException("no space left on device"));
        }
        long upTo = progress.purgeLimit().report().index();
        try {
            for (Segment segment : files().segments(lastIndex)) {
                RaftLogExtent extent = segment.extent();
                if (extent.lastIndex() <= upTo) {
                    Files.delete(path(extent.firstIndex(), extent.lastIndex()));
                }
            }
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
        return CompletableFuture.completedFuture(null);
    }
}
