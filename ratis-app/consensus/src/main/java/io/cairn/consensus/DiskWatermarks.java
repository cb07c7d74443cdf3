package io.cairn.consensus;

/**
 * Free disk space thresholds, in bytes. Each is at most the previous one; 0 disables it.
 *
 * @param warnBytes below this, the peer warns
 * @param purgeBytes below this, the peer snapshots and purges the Raft log early
 * @param refuseBytes below this, the peer does not lead and does not count as having space for writes
 * @param reserveBytes the size of the reserve file, which is deleted when free space falls below this size or 16 MiB,
 *     whichever is smaller
 */
public record DiskWatermarks(long warnBytes, long purgeBytes, long refuseBytes, long reserveBytes) {}
