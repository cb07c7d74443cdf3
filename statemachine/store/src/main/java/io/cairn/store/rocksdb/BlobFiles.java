package io.cairn.store.rocksdb;

import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * The files in which RocksDB keeps large chunks of records. Each flush writes a file, which is deleted when a
 * compaction has dropped the last reference to it. RocksDB rewrites these files only on request.
 *
 * @param bytes the size of all files
 * @param garbageBytes the part of that size that is no longer referenced
 */
public record BlobFiles(long count, long bytes, long garbageBytes) {
    /**
     * The files are rewritten if more than a tenth of their size is garbage. For example, files of 500 MB are rewritten
     * if they contain more than 50 MB of garbage. A rewrite copies all records, which is too expensive for less
     * garbage.
     */
    private static final int GARBAGE_DIVISOR = 10;

    public static BlobFiles of(RocksDB rocks, ColumnFamilyHandle family) throws RocksDBException {
        return new BlobFiles(
                rocks.getLongProperty(family, "rocksdb.num-blob-files"),
                rocks.getLongProperty(family, "rocksdb.live-blob-file-size"),
                rocks.getLongProperty(family, "rocksdb.live-blob-file-garbage-size"));
    }

    /** Returns whether there are so many small files that they should be merged. */
    public boolean isFragmented() {
        return SmallFiles.areTooMany(count, bytes);
    }

    public boolean isWorthRewriting() {
        return isFragmented() || garbageBytes > bytes / GARBAGE_DIVISOR;
    }
}
