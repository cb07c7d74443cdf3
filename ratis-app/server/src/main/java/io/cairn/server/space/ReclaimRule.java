package io.cairn.server.space;

/**
 * Decides when the tables of the logs and the state machine are rewritten. RocksDB drops dead rows only when later
 * writes trigger its compactions. A rewrite copies all live data, so it is due only when it frees more bytes than it
 * copies. Not thread-safe.
 */
final class ReclaimRule {
    /**
     * The number of bytes that a rewrite must free in addition to the bytes that it copies. For example, tables with
     * 100 MiB of live data are rewritten once they have more than 116 MiB of dead rows.
     */
    private static final long DEAD_BYTES_MIN = 16L << 20;

    /** While the disk is low on space, the number of bytes that a rewrite must free is divided by this value. */
    private static final int LOW_DISK_PART = 8;

    /** The peak number of live bytes since the last rewrite. */
    private long peak;

    /**
     * Returns whether the tables should be rewritten now.
     *
     * @param liveBytes the uncompressed size of the live data
     * @param tableBytes the compressed size of the tables, including dead rows
     */
    boolean isDue(long liveBytes, long tableBytes, boolean diskIsLow) {
        peak = Math.max(peak, liveBytes);
        // Estimate the table bytes that a rewrite would keep. The uncompressed live size is too high an estimate if the
        // data compresses well, so also scale the table size by the fraction of the peak that is still live.
        long kept = Math.min(liveBytes, (long) (tableBytes * ((double) liveBytes / Math.max(1, peak))));
        long gainMin = kept + DEAD_BYTES_MIN;
        return tableBytes - kept > (diskIsLow && liveBytes < peak ? gainMin / LOW_DISK_PART : gainMin);
    }

    /** Returns whether enough data was deleted since the last rewrite to matter on a full disk. Call after {@link #isDue}. */
    boolean hasDeletions(long liveBytes) {
        return peak - liveBytes >= DEAD_BYTES_MIN / LOW_DISK_PART;
    }

    /** Records a rewrite that began with this amount of live data. */
    void rewriting(long liveBytes) {
        peak = liveBytes;
    }

    /**
     * Returns how long to pause after a rewrite. A rewrite that frees more than it copies needs no pause. Such a
     * rewrite costs less than the writes that made it necessary, and garbage would fill the disk if the rewrites could
     * not keep up with those writes.
     */
    static long pauseNanos(long tookNanos, long bytesBefore, long bytesAfter) {
        return bytesBefore - bytesAfter > bytesAfter ? 0 : Quota.RECLAIM_PAUSE * tookNanos;
    }
}
