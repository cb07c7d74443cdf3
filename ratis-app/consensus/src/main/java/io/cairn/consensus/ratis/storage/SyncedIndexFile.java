package io.cairn.consensus.ratis.storage;

import java.io.IOException;
import java.nio.file.Path;

/**
 * The index up to which the Raft log is known to be durable. It is written after each fsync of the Raft log and before
 * the entries are acknowledged, so it shows at the next startup which entries may have been acknowledged. Nothing else
 * shows this. A torn write and a sector that was lost after its fsync can leave the same bytes in a segment, and the
 * commit index does not cover the newest acknowledged entries.
 *
 * <p>The stored index is never too high. It is exact after a process crash, and after a power loss it is at least that
 * of the last {@link #sync}. Thread-safe.
 */
public final class SyncedIndexFile implements AutoCloseable {
    static final String NAME = "synced-index";

    private static final int INDEX_SLOT = 0;
    private static final int TERM_SLOT = 1;

    /**
     * The contents of the file, which stores the complement of the index during a truncation.
     *
     * @param index the synced index, or 0 if the file is missing or corrupt
     * @param truncating whether entries after the index were being deleted
     * @param term an upper bound for the terms of the synced entries
     */
    record Synced(long index, boolean truncating, long term) {
        private static Synced decode(long stored, long term) {
            return new Synced(stored < 0 ? ~stored : stored, stored < 0, term);
        }

        /**
         * Returns the synced index, or 0 if the Raft log has an entry of a later term than this file records. That
         * happens after a rollback to version 1.0.0, which does not update this file. The index may then be too high,
         * because a later leader may have replaced uncommitted entries with fewer entries.
         */
        long indexUnlessAfter(long lastTerm) {
            return lastTerm > term ? 0 : index;
        }
    }

    private final IndexFile file;
    private final IndexFile termFile;
    private int pendingTruncations;
    private boolean closed;

    private SyncedIndexFile(Path path) throws IOException {
        this.file = new IndexFile(path, INDEX_SLOT);
        this.termFile = new IndexFile(path, TERM_SLOT);
    }

    /** @param directory Ratis' "current" directory of the group, where the file is created if it is missing */
    public static SyncedIndexFile open(Path directory) throws IOException {
        return new SyncedIndexFile(directory.resolve(NAME));
    }

    static Synced read(Path directory) throws IOException {
        Path path = directory.resolve(NAME);
        return Synced.decode(IndexFile.read(path, INDEX_SLOT), IndexFile.read(path, TERM_SLOT));
    }

    /**
     * Records that all entries up to the index are durable. Does nothing if they are about to be truncated, or after
     * {@link #close}, which Ratis calls before its log thread has terminated.
     *
     * @param term the term of the entry at the index, or a later one
     */
    public synchronized void record(long index, long term) throws IOException {
        if (pendingTruncations == 0 && !closed) {
            if (term > termFile.value()) {
                termFile.write(term);
            }
            file.write(index);
        }
    }

    /**
     * Records that the entries after the index are about to be deleted, and blocks until that is durable. Call
     * {@link #endTruncation} once they are deleted.
     */
    public synchronized void beginTruncation(long lastKept) throws IOException {
        pendingTruncations++;
        file.write(~Math.min(
                lastKept, Synced.decode(file.value(), termFile.value()).index()));
        file.sync();
    }

    /**
     * Records that the entries were deleted. The file continues to report the truncation until the next
     * {@link #record}, by which time the deletions are durable.
     */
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
        try (termFile) {
            file.close();
        }
    }
}
