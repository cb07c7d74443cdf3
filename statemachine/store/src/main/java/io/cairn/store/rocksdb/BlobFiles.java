package io.cairn.store.rocksdb;

import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * The files in which RocksDB keeps large chunks of records. A flush writes one, and it is deleted when a compaction has
 * dropped the last reference to it. Nothing rewrites it unless it is asked to.
 *
 * @param bytes the size of all files
 * @param garbageBytes how much of that is no longer referred to
 */
public record BlobFiles(long count, long bytes, long garbageBytes) {
    /** Every snapshot links and lists each file, so a trickle of records must not leave a file for each flush forever. */
    private static final long SMALL_FILES_MAX = 256;

    /** Half of the smallest memtable. Each merge leaves far larger files, so merges become rarer as the records grow. */
    public static final long SMALL_FILE_BYTES = 2 << 20;

    /** A rewrite copies all records, which is not worth it for a smaller share of garbage. */
    private static final int GARBAGE_DIVISOR = 10;

    public static BlobFiles of(RocksDB rocks, ColumnFamilyHandle family) throws RocksDBException {
        return new BlobFiles(
                rocks.getLongProperty(family, "rocksdb.num-blob-files"),
                rocks.getLongProperty(family, "rocksdb.live-blob-file-size"),
                rocks.getLongProperty(family, "rocksdb.live-blob-file-garbage-size"));
    }

    /** Whether there are so many small files that they should be merged. */
    public boolean isFragmented() {
        return count > SMALL_FILES_MAX + bytes / SMALL_FILE_BYTES;
    }

    public boolean isWorthRewriting() {
        return isFragmented() || garbageBytes > bytes / GARBAGE_DIVISOR;
    }

    /** Makes the family's compactions copy all live blobs to new files, or stop doing so. */
    public static void setRewriting(RocksDB rocks, ColumnFamilyHandle family, boolean rewriting)
            throws RocksDBException {
        rocks.setOptions(
                family,
                MutableColumnFamilyOptions.builder()
                        .setEnableBlobGarbageCollection(rewriting)
                        .setBlobGarbageCollectionAgeCutoff(1)
                        .build());
    }
}
