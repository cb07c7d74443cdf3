package io.cairn.statemachine.store;

/**
 * How much memory a store may use outside the heap.
 *
 * @param blockCacheBytes cache of decompressed blocks; see also {@link #partitionsIndexes}
 * @param memtableBytes bytes written before a flush starts; up to three times as much is held during flushes
 */
public record StoreOptions(long blockCacheBytes, long memtableBytes) {
    /** Sized for three peers on a laptop: the cache holds a small working set, the page cache the rest. */
    public static final long DEFAULT_BLOCK_CACHE_BYTES = 32L << 20;

    /** Large enough that a flush is a rare, sequential write; small enough to be flushed within a checkpoint. */
    public static final long DEFAULT_MEMTABLE_BYTES = 32L << 20;

    public static final StoreOptions DEFAULTS = new StoreOptions(DEFAULT_BLOCK_CACHE_BYTES, DEFAULT_MEMTABLE_BYTES);

    public StoreOptions {
        if (blockCacheBytes <= 0 || memtableBytes <= 0) {
            throw new IllegalArgumentException("sizes must be above 0: " + blockCacheBytes + ", " + memtableBytes);
        }
    }

    /**
     * Whether new tables get indexes and filters that are read in parts, through the cache. Otherwise they stay in memory
     * beside it, which takes about 1 % of the files' size: too much for a peer that cannot even afford the default cache.
     */
    boolean partitionsIndexes() {
        return blockCacheBytes < DEFAULT_BLOCK_CACHE_BYTES;
    }
}
