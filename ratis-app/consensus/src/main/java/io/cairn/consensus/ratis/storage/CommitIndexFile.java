package io.cairn.consensus.ratis.storage;

import java.io.IOException;
import java.nio.file.Path;

/**
 * Stores the commit index, so that a peer which restarts without a majority returns to the state that it had. Ratis
 * itself learns the commit index only from a leader.
 *
 * <p>A write survives a process crash immediately, and survives a power loss after the next {@link #sync}. Any earlier
 * value is safe, because committed entries stay committed. One thread writes, and any thread may sync.
 */
public final class CommitIndexFile implements AutoCloseable {
    static final String NAME = "commit-index";

    private final IndexFile file;

    private CommitIndexFile(IndexFile file) {
        this.file = file;
    }

    /** @param directory Ratis' "current" directory of the group, where the file is created if it is missing */
    public static CommitIndexFile open(Path directory) throws IOException {
        return new CommitIndexFile(new IndexFile(directory.resolve(NAME), 0));
    }

    /** Returns the stored commit index, or 0 if the file is missing or corrupt. */
    static long read(Path directory) throws IOException {
        return IndexFile.read(directory.resolve(NAME), 0);
    }

    public long index() {
        return file.value();
    }

    /** Stores the index if it is higher than the stored one. */
    public void raise(long index) throws IOException {
        if (index > file.value()) {
            file.write(index);
        }
    }

    /** Blocks until what has been written is durable. */
    public void sync() throws IOException {
        file.sync();
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
