package io.cairn.consensus.ratis.storage;

import io.cairn.common.DurableFiles;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The commit index, so that a peer which restarts without a majority returns to the state that it had. Ratis would only
 * learn it from a leader. The file holds the index and its complement, each in eight big-endian bytes.
 *
 * <p>A write survives the death of the process at once, and a power loss after the next {@link #sync}. Any earlier value
 * is safe, because committed entries stay committed. One thread writes; any may sync.
 */
public final class CommitIndexFile implements AutoCloseable {
    static final String NAME = "commit-index";
    private static final int BYTES = 2 * Long.BYTES;

    private final Path path;

    /** Not a channel, which an interrupt would close. */
    private final RandomAccessFile file;

    private final ByteBuffer buffer = ByteBuffer.allocate(BYTES);
    private volatile long written;
    private volatile long synced;

    private CommitIndexFile(Path path, long written) throws IOException {
        this.path = path;
        this.file = new RandomAccessFile(path.toFile(), "rw");
        this.written = written;
    }

    /** @param directory Ratis' "current" directory of the group, where the file is created if it is missing */
    public static CommitIndexFile open(Path directory) throws IOException {
        return new CommitIndexFile(directory.resolve(NAME), read(directory));
    }

    /** 0 if the file is missing or damaged. */
    static long read(Path directory) throws IOException {
        Path path = directory.resolve(NAME);
        ByteBuffer bytes = ByteBuffer.wrap(Files.exists(path) ? Files.readAllBytes(path) : new byte[0]);
        return bytes.limit() >= BYTES && bytes.getLong(0) == ~bytes.getLong(Long.BYTES) ? bytes.getLong(0) : 0;
    }

    public long index() {
        return written;
    }

    /** Does nothing unless the index is higher than the stored one. */
    public void raise(long index) throws IOException {
        if (index > written) {
            file.seek(0);
            file.write(buffer.putLong(0, index).putLong(Long.BYTES, ~index).array());
            written = index;
        }
    }

    /** Blocks until what has been written is durable. */
    public synchronized void sync() throws IOException {
        long index = written;
        if (index > synced) {
            DurableFiles.sync(path);
            synced = index;
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
