package io.cairn.server.space;

/**
 * Decides when the files of expired records are deleted. RocksDB can take hundreds of MB of writes to notice them. Only
 * their references need rewriting, so that pays off much earlier than a rewrite of the {@link ReclaimRule}. Not thread-safe.
 */
final class ExpiryRule {
    /** Below this growth, RocksDB's own compactions are about to come anyway. */
    private static final long GROWTH_BYTES_MIN = 128L << 20;

    /** The growth must reach this fraction of the live data, and this multiple of the tables. */
    private static final int RATIO = 8;

    /** The smallest size of the blob files since the last deletion. */
    private long lowest = Long.MAX_VALUE;

    boolean isDue(long liveBytes, long blobBytes, long tableBytes) {
        lowest = Math.min(lowest, blobBytes);
        long growth = blobBytes - lowest;
        return growth > Math.max(GROWTH_BYTES_MIN, liveBytes / RATIO) && growth > RATIO * tableBytes;
    }

    void dropped() {
        lowest = Long.MAX_VALUE;
    }
}
