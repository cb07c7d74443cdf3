package io.cairn.server.space;

/**
 * Decides when the tables of the logs and the state machine are rewritten. RocksDB drops dead rows only when later
 * writes trigger its compactions. A rewrite copies all live data, so it is due only when it frees more bytes than it
 * copies. Not thread-safe.
 */
final class ReclaimRule {
    /** Fewer dead bytes than this are not worth a rewrite. */
    private static final long DEAD_BYTES_MIN = 16L << 20;

    /** On a disk that is low on space, the usual minimum gain is divided by this number. */
    private static final int LOW_DISK_PART = 8;

    /** The size of a full record file. */
    private static final long RECORD_FILE_GROWTH = 32L << 20;

    /** The peak number of live bytes since the last rewrite. */
    private long peak;

    /** The least amount by which the record files have exceeded the live records since they were last looked at; may be negative. */
    private long leastExcess;

    /**
     * @param liveBytes the uncompressed size of the live data
     * @param tableBytes the compressed size of the tables, including dead rows
     */
    boolean isDue(long liveBytes, long tableBytes, boolean diskIsLow) {
        peak = Math.max(peak, liveBytes);
        // If the data compresses well, only the drop in live bytes from their peak shows how much of the tables is
        // dead.
        long kept = Math.min(liveBytes, (long) (tableBytes * ((double) liveBytes / Math.max(1, peak))));
        long gainMin = kept + DEAD_BYTES_MIN;
        return tableBytes - kept > (diskIsLow && liveBytes < peak ? gainMin / LOW_DISK_PART : gainMin);
    }

    /**
     * Whether to look for record files that hold only trimmed records. That is due whenever the files have outgrown the live records by
     * about another file.
     *
     * @param recordBytes the size of the live records, wherever they are stored
     */
    boolean areRecordFilesDue(long recordBytes, long fileBytes) {
        leastExcess = Math.min(leastExcess, fileBytes - recordBytes);
        return fileBytes > 0 && fileBytes - recordBytes - leastExcess > RECORD_FILE_GROWTH;
    }

    /** Call after looking for such files. */
    void collectedRecordFiles(long recordBytes, long fileBytes) {
        leastExcess = fileBytes - recordBytes;
    }

    /** Call when a rewrite begins. */
    void rewriting(long liveBytes) {
        peak = liveBytes;
    }

    /**
     * How long to pause after a rewrite. One that frees more than it copies needs no pause: its cost is below that of the
     * writes that made it necessary, and garbage would outgrow the disk if it could not keep up with them.
     */
    static long pauseNanos(long tookNanos, long bytesBefore, long bytesAfter) {
        return bytesBefore - bytesAfter > bytesAfter ? 0 : Quota.RECLAIM_PAUSE * tookNanos;
    }
}
