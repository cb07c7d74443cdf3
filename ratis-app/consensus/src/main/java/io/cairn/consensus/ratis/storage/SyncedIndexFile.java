package io.cairn.consensus.ratis.storage;

import java.io.IOException;
import java.nio.file.Path;

/**
 * The index up to which the Raft log is known to be durable. It is written after each fsync of the Raft log and before
 * the entries are acknowledged, so it tells the next start which entries may have been acknowledged. A torn write and a
 * lost sector can leave the same bytes in a segment, and the commit index does not cover the newest acknowledged entries.
 *
 * <p>The stored index is never too high. It is exact after the death of the process, and after a power loss it is at least
 * that of the last {@link #sync}. Thread-safe.
 */
public final class SyncedIndexFile implements AutoCloseable {
    static final String NAME = "synced-index";

    /**
     * The contents of the file, which stores the complement of the index during a truncation.
     *
     * @param index 0 if the file is missing or damaged
     * @param truncating whether entries after the index were being deleted
     */
    record Synced(long index, boolean truncating) {
        private static Synced decode(long stored) {
            return new Synced(stored < 0 ? ~stored : stored, stored < 0);
        }

        private long encode() {
            return truncating ? ~index : index;
        }
    }

    private final IndexFile file;
    private int pendingTruncations;
    private boolean closed;

    private SyncedIndexFile(IndexFile file) {
        this.file = file;
    }

    /** @param directory Ratis' "current" directory of the group, where the file is created if it is missing */
    public static SyncedIndexFile open(Path directory) throws IOException {
        return new SyncedIndexFile(new IndexFile(directory.resolve(NAME)));
    }

    static Synced read(Path directory) throws IOException {
        return Synced.decode(IndexFile.read(directory.resolve(NAME)));
    }

    /**
     * Records that all entries up to the index are durable. Does nothing if they are about to be truncated, or after
     * {@link #close}, which Ratis calls before its log thread has ended.
     */
    public synchronized void record(long index) throws IOException {
        if (pendingTruncations == 0 && !closed) {
            file.write(new Synced(index, false).encode());
        }
    }

    /**
     * Records that the entries after the index are about to be deleted, and blocks until that is durable. Call
     * {@link #endTruncation} once they are deleted.
     */
    public synchronized void beginTruncation(long lastKept) throws IOException {
        pendingTruncations++;
        file.write(new Synced(Math.min(lastKept, Synced.decode(file.value()).index()), true).encode());
        file.sync();
    }

    /** The file goes on reporting the truncation until the next {@link #record}, by which time the deletions are durable. */
    public synchronized void endTruncation() {
        pendingTruncations--;
    }

    /** Blocks until what has been recorded is durable. */
    public void sync() throws IOException {
        file.sync();
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        file.close();
    }
}
