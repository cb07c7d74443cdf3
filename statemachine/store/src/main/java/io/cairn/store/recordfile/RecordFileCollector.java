package io.cairn.store.recordfile;

import io.cairn.common.Bytes;
import io.cairn.store.rocksdb.BlobFiles;
import io.cairn.store.rocksdb.RocksFailures;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/**
 * One pass that frees the space of trimmed chunks. It runs concurrently with the apply thread, but not with another
 * pass. It keeps all data that an older view could still read. A long read, such as a corruption check, therefore
 * retains only the files that existed when the read began.
 */
public final class RecordFileCollector {
    /** Which files a pass deletes. The live chunks of a deleted file are copied to RocksDB first. */
    public enum Scope {
        /** The files without live chunks. Costs about one lookup for each file that is kept. */
        UNUSED_FILES,
        /** The unused files, the files that are less than half live, and the small files if there are too many. */
        SPARSE_FILES,
        /** Every file that has a trimmed chunk, and the small files if there are too many. */
        ALL_GARBAGE
    }

    /** Makes all earlier writes to the database durable. */
    @FunctionalInterface
    public interface Flush {
        void run() throws RocksDBException;
    }

    /**
     * The result of a pass.
     *
     * @param complete false if an older view was open, so that some data may have been skipped
     * @param deletedRows whether moved chunks were deleted, whose space only a compaction frees
     */
    public record Result(boolean complete, boolean deletedRows) {}

    /** The size at which a write batch is written, which bounds its native memory. */
    private static final int BATCH_BYTES_MAX = 1 << 20;

    private final RecordFiles files;
    private final MovedChunks moved;
    private final RocksDB rocks;
    private final ReadOptions view;
    private final OptionalLong olderView;
    private final Scope scope;
    private final boolean fragmented;

    /**
     * Creates a pass.
     *
     * @param view the options for reading the state that decides which chunks are live
     * @param olderView the RocksDB sequence number of the newest open view that is older than that state
     */
    public RecordFileCollector(RecordFiles files, ReadOptions view, OptionalLong olderView, Scope scope) {
        this.olderView = olderView;
        this.files = files;
        this.moved = files.moved();
        this.rocks = moved.rocks();
        this.view = view;
        this.scope = scope;
        this.fragmented = files.isFragmented();
    }

    /** Runs the pass. Call this method only once. */
    public Result run(Flush flush) throws IOException, RocksDBException {
        Set<Long> obsolete = new HashSet<>();
        boolean deletedMoved;
        try (WriteBatch batch = new WriteBatch();
                WriteOptions unlogged = new WriteOptions().setDisableWAL(true)) {
            deletedMoved = scope != Scope.UNUSED_FILES && olderView.isEmpty() && deleteMovedChunks(batch);
            for (Map.Entry<Long, Long> file :
                    files.completeIn(view, scope != Scope.UNUSED_FILES).entrySet()) {
                boolean stillReadable =
                        olderView.isPresent() && files.isVisibleAt(file.getKey(), olderView.getAsLong());
                if (!stillReadable && vacate(file.getKey(), file.getValue(), batch, unlogged)) {
                    files.catalog().delete(batch, file.getKey());
                    obsolete.add(file.getKey());
                }
            }
            write(batch, unlogged);
        }
        if (!obsolete.isEmpty()) {
            flush.run();
            files.delete(obsolete);
        }
        return new Result(olderView.isEmpty(), deletedMoved);
    }

    private boolean deleteMovedChunks(WriteBatch batch) throws RocksDBException {
        List<RecordPointer> trimmed = new ArrayList<>();
        moved.list((key, pointer) -> {
            if (!isLive(key, pointer)) {
                trimmed.add(pointer);
            }
        });
        for (RecordPointer pointer : trimmed) {
            moved.delete(batch, pointer);
        }
        return !trimmed.isEmpty();
    }

    /**
     * Moves the live chunks out of a file and returns true, or returns false if the file has too much live data to be
     * deleted.
     */
    private boolean vacate(long number, long size, WriteBatch batch, WriteOptions options)
            throws IOException, RocksDBException {
        long liveBytesMax = liveBytesMax(size);
        Map<Bytes, RecordPointer> live = new LinkedHashMap<>();
        AtomicLong liveBytes = new AtomicLong();
        RecordFileFormat.list(files.directory(), number, size, (key, pointer) -> {
            if (isLive(key, pointer)) {
                live.put(key, pointer);
                liveBytes.addAndGet(pointer.frameBytes());
            }
            return liveBytes.get() <= liveBytesMax;
        });
        if (liveBytes.get() > liveBytesMax) {
            return false;
        }
        for (Map.Entry<Bytes, RecordPointer> chunk : live.entrySet()) {
            moved.put(batch, chunk.getKey(), chunk.getValue(), files.read(chunk.getValue()));
            if (batch.getDataSize() >= BATCH_BYTES_MAX) {
                write(batch, options);
            }
        }
        return true;
    }

    /** Returns the maximum number of live bytes that a file of this size may have and still be deleted. */
    private long liveBytesMax(long size) {
        if (scope == Scope.UNUSED_FILES) {
            return 0;
        }
        if (fragmented && size < BlobFiles.SMALL_FILE_BYTES) {
            return size;
        }
        return scope == Scope.SPARSE_FILES ? size / 2 : size - 1;
    }

    private boolean isLive(Bytes key, RecordPointer pointer) {
        try {
            return Arrays.equals(rocks.get(moved.records(), view, key.unsafeArray()), pointer.encode());
        } catch (RocksDBException e) {
            throw RocksFailures.reading(e);
        }
    }

    private void write(WriteBatch batch, WriteOptions options) throws RocksDBException {
        if (batch.count() > 0) {
            rocks.write(options, batch);
            batch.clear();
        }
    }
}
