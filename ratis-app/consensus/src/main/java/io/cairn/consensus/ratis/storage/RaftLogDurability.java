package io.cairn.consensus.ratis.storage;

import io.cairn.common.DurableFiles;
import io.cairn.consensus.ratis.storage.RaftLogFiles.Segment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Makes operations on log files durable. Ratis fsyncs file contents, but not a truncated file, nor the directory after
 * a create, rename or delete. With only POSIX guarantees, a power loss could drop acknowledged entries along with their
 * directory entry, or bring back entries that another leader replaced. Called by Ratis' log thread before it
 * acknowledges entries.
 */
public final class RaftLogDurability {
    private final TermDurability.Sync sync;
    private @Nullable RaftLogFiles files;

    /**
     * The open segment, once its name is durable. Ratis keeps that name until it closes or truncates the segment, so
     * there is nothing to fsync while the path exists. Log thread only.
     */
    private @Nullable Path durable;

    public RaftLogDurability(TermDurability.Sync sync) {
        this.sync = sync;
    }

    /** @param current Ratis' "current" directory of the group; set before the log thread starts */
    public void watch(Path current) {
        files = new RaftLogFiles(current);
    }

    /**
     * Blocks until all log files are durable, except for data just written to the last one.
     *
     * @return whether the open segment is another one than at the last call
     */
    public boolean ensure() throws IOException {
        if (durable != null && Files.exists(durable)) {
            return false;
        }
        durable = sync(Objects.requireNonNull(files, "the Raft log was written before it was opened"));
        return true;
    }

    private @Nullable Path sync(RaftLogFiles files) throws IOException {
        List<Segment> segments = files.segments(0);
        Path open = null;
        for (Segment segment : segments.subList(Math.max(0, segments.size() - 2), segments.size())) {
            if (segment.open()) {
                open = files.file(segment);
            } else {
                // Only the last closed segment can have been truncated.
                DurableFiles.sync(files.file(segment));
            }
        }
        sync.of(files.directory());
        return open;
    }

    /**
     * A future that Ratis awaits on its log thread after a truncation. It clears the cached name, because the next
     * segment may reuse the name of a deleted one.
     */
    public CompletableFuture<Void> truncation() {
        return new CompletableFuture<>() {
            @Override
            public @Nullable Void get() {
                durable = null;
                return null;
            }
        };
    }
}
