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
     * The number of small files above which they are merged. Every snapshot lists each file, so a low rate of
     * appends must not leave one file per flush forever.
     */
    private static final long SMALL_FILES_MAX = 256;

    /**
     * The size below which a file counts as small, which is half of the smallest memtable. A merge creates far larger
     * files, so merges become rarer as the logs grow.
     */
    private static final long SMALL_FILE_BYTES = 2 << 20;

    /** The number of files above which they are merged in any case. The largest store then has half as many. */
    private static final long FILES_MAX = 1 << 19;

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
        return count > SMALL_FILES_MAX + Math.min(bytes / SMALL_FILE_BYTES, FILES_MAX);
    }

    public boolean isWorthRewriting() {
        return isFragmented() || garbageBytes > bytes / GARBAGE_DIVISOR;
    }
}
