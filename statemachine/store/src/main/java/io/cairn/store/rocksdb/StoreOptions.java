package io.cairn.store.rocksdb;

/**
 * How much memory a store may use.
 *
 * @param cacheBytes the total cache size, for decoded ranges on the heap and decompressed blocks off the heap; see also
 *     {@link #partitionsIndexes}
 * @param rangeCacheBytes the part of the cache that is on the heap; 0 for none
 * @param rowCacheBytes the heap for the rows that entries look up, in addition to the cache; 0 for none
 * @param memtableBytes bytes written before a flush starts; up to three times as much is held during flushes
 */
public record StoreOptions(long cacheBytes, long rangeCacheBytes, long rowCacheBytes, long memtableBytes) {
    /**
     * The default cache size, which suits three peers on a laptop. The cache holds a small working set, and the
     * operating system's page cache holds the rest.
     */
    public static final long DEFAULT_CACHE_BYTES = 32L << 20;

    /**
     * The default memtable size. It is large enough that a flush is a rare, sequential write, and small enough that the
     * flush before a RocksDB checkpoint is quick.
     */
    public static final long DEFAULT_MEMTABLE_BYTES = 32L << 20;

    public static final StoreOptions DEFAULTS = new StoreOptions(DEFAULT_CACHE_BYTES, DEFAULT_MEMTABLE_BYTES);

    public StoreOptions {
        if (cacheBytes <= 0 || memtableBytes <= 0) {
            throw new IllegalArgumentException("sizes must be above 0: " + cacheBytes + ", " + memtableBytes);
        }
        if (rangeCacheBytes < 0 || rangeCacheBytes >= cacheBytes) {
            throw new IllegalArgumentException("the range cache must be at least 0 and less than " + cacheBytes
                    + " bytes, but is " + rangeCacheBytes);
        }
    }

    /**
     * Creates options with a quarter of the cache on the heap. At the default cache size, that is enough for 20,000
     * values of 256 bytes.
     */
    public StoreOptions(long cacheBytes, long memtableBytes) {
        this(cacheBytes, cacheBytes / 4, cacheBytes / 2, memtableBytes);
    }

    /** Returns these options with the range cache capped at the given size. The excess goes to the block cache. */
    public StoreOptions withRangeCacheUpTo(long bytes) {
        return new StoreOptions(cacheBytes, Math.min(rangeCacheBytes, bytes), rowCacheBytes, memtableBytes);
    }

    public StoreOptions withRowCache(long bytes) {
        return new StoreOptions(cacheBytes, rangeCacheBytes, bytes, memtableBytes);
    }

    long blockCacheBytes() {
        return cacheBytes - rangeCacheBytes();
    }

    /**
     * Returns whether new tables get partitioned indexes and filters, which are read through the block cache. Otherwise
     * indexes and filters stay in memory outside the cache and take about 1% of the files' size, which is too much for
     * a peer that cannot even afford the default cache.
     */
    boolean partitionsIndexes() {
        return cacheBytes < DEFAULT_CACHE_BYTES;
    }
}
