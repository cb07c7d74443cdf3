package io.cairn.store.rocksdb;

/**
 * Decides when the tables or the blob files of a family are merged. Every snapshot links and lists each file, so small
 * writes must not leave one file per flush forever.
 */
public final class SmallFiles {
    /** The number of small files above which they are merged. */
    private static final long SMALL_FILES_MAX = 256;

    /**
     * The size below which a file counts as small, which is half of the smallest memtable. A merge creates far larger
     * files, so merges become rarer as the data grows.
     */
    private static final long SMALL_FILE_BYTES = 2 << 20;

    /** The number of files above which they are merged in any case. The largest store then has half as many. */
    private static final long FILES_MAX = 1 << 19;

    private SmallFiles() {}

    /** Returns whether this many files, which have this size together, should be merged. */
    public static boolean areTooMany(long count, long bytes) {
        return count > SMALL_FILES_MAX + Math.min(bytes / SMALL_FILE_BYTES, FILES_MAX);
    }
}
