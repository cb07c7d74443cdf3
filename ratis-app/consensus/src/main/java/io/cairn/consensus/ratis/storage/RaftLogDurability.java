package io.cairn.consensus.ratis.storage;

import io.cairn.common.DurableFiles;
import io.cairn.consensus.ratis.storage.RaftLogFiles.Segment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * Makes operations on log files durable. Ratis fsyncs file contents, but not a truncated file, nor the directory after
 * a create, rename or delete. With only POSIX guarantees, a power loss could drop acknowledged entries along with their
 * directory entry, or bring back entries that another leader replaced. Called by Ratis' log thread before it
 * acknowledges entries. It also keeps the {@link SyncedIndexFile} up to date.
 */
public final class RaftLogDurability implements AutoCloseable {
    private final TermDurability.Sync sync;
    private final RaftLogFiles files;
    private final SyncedIndexFile synced;

    /**
     * The open segment, once its name is durable. Ratis keeps that name until it closes or truncates the segment, so
     * there is nothing to fsync while the path exists. This field is null after startup and after a truncation. Log
     * thread only.
     */
    private @Nullable Path durable;

    /** @param current Ratis' "current" directory of the group */
    public RaftLogDurability(Path current, TermDurability.Sync sync) throws IOException {
        this.sync = sync;
        this.files = new RaftLogFiles(current);
        this.synced = SyncedIndexFile.open(current);
    }

    /**
     * Blocks until all log files are durable, except for data just written to the last one.
     *
     * @return whether the open segment has changed since the last call
     */
    public boolean ensure() throws IOException {
        if (durable != null && Files.exists(durable)) {
            return false;
        }
        durable = syncFiles(durable == null);
        return true;
    }

    /**
     * Syncs the directory, and returns the open segment.
     *
     * @param possiblyTruncated whether to sync the last closed segment too. Without a truncation, its entries are
     *     already durable, and a power loss can only bring back the preallocated zeros that followed them.
     */
    private @Nullable Path syncFiles(boolean possiblyTruncated) throws IOException {
        List<Segment> segments = files.segments(0);
        Path open = null;
        for (Segment segment : segments.subList(Math.max(0, segments.size() - 2), segments.size())) {
            if (segment.open()) {
                open = files.file(segment);
            } else if (possiblyTruncated) {
                // Only the last closed segment can have been truncated.
                DurableFiles.sync(files.file(segment));
            }
        }
        sync.of(files.directory());
        return open;
    }

    /**
     * Returns a future that Ratis awaits on its log thread after it has synced the entries up to the index. Awaiting it
     * records the synced index.
     */
    public CompletableFuture<Void> flush(long index, long term) {
        return whenAwaited(() -> synced.record(index, term));
    }

    /**
     * Announces a truncation, which blocks for one fsync, and returns a future that Ratis awaits on its log thread
     * after the truncation. Awaiting the future clears the cached segment name, because the next segment may reuse the
     * name of a deleted one.
     */
    public CompletableFuture<Void> truncation(long lastKept) throws IOException {
        synced.beginTruncation(lastKept);
        return whenAwaited(() -> {
            durable = null;
            synced.endTruncation();
        });
    }

    private interface Action {
        void run() throws IOException;
    }

    /**
     * Returns a future that runs the action when it is awaited. Ratis has no callback after an fsync or a truncation,
     * but it waits for a future at both points.
     */
    private static CompletableFuture<Void> whenAwaited(Action action) {
        return new CompletableFuture<>() {
            @Override
            public @Nullable Void get() throws ExecutionException {
                try {
                    action.run();
                    return null;
                } catch (IOException e) {
                    throw new ExecutionException(e);
                }
            }
        };
    }

    /** Blocks until the synced index is durable. Thread-safe. */
    public void syncIndex() throws IOException {
        synced.sync();
    }

    @Override
    public void close() throws IOException {
        synced.close();
    }
}
