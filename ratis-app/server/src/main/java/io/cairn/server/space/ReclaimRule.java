package io.cairn.server.space;

/**
 * Decides when the tables of the logs and the state machine are rewritten. RocksDB drops dead rows only as later writes
 * push it to. A rewrite costs as much as is live, so it waits until it frees more than that. Not thread-safe.
 */
final class ReclaimRule {
    /** Less is not worth a rewrite. */
    private static final long DEAD_BYTES_MIN = 16L << 20;

    /** On a disk that is low on space, this part of the usual gain is enough. */
    private static final int LOW_DISK_PART = 8;

    /** The most live bytes since the last rewrite. */
    private long peak;

    /**
     * @param liveBytes uncompressed
     * @param tableBytes compressed, live and dead
     */
    boolean isDue(long liveBytes, long tableBytes, boolean diskIsLow) {
        peak = Math.max(peak, liveBytes);
        // If the data compresses well, only its shrinking shows how much of the tables is dead.
        long kept = Math.min(liveBytes, (long) (tableBytes * ((double) liveBytes / Math.max(1, peak))));
        long gainMin = kept + DEAD_BYTES_MIN;
        return tableBytes - kept > (diskIsLow && liveBytes < peak ? gainMin / LOW_DISK_PART : gainMin);
    }

    /** Call when a rewrite begins. */
    void rewriting(long liveBytes) {
        peak = liveBytes;
    }
}
