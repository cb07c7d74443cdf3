package io.cairn.consensus;

/**
 * A recent measurement of the data directory's disk. If the directory spans several disks, this describes the disk with
 * the least free space.
 *
 * @param freeBytes bytes that this process can still write without releasing its reserve
 * @param totalBytes size of the disk
 * @param reserveBytes current size of the reserve file; 0 if released or absent
 */
public record DiskSpace(long freeBytes, long totalBytes, long reserveBytes, Level level) {

    /**
     * Returns whether the disk is so full that the peer should not be the leader, and does not count as having space
     * for writes.
     */
    public boolean isNearlyFull() {
        return level.compareTo(Level.REFUSING) >= 0;
    }
    /** How a peer reacts to low disk space. Each level includes the actions of the earlier ones. */
    public enum Level {
        /** No action. */
        OK,
        /** Reports the shortage. */
        LOW,
        /** Takes snapshots and purges the Raft log ahead of schedule. */
        PURGING,
        /**
         * Yields leadership if possible. Unless a majority has space, the cluster rejects writes that grow the store.
         */
        REFUSING,
        /** Rejects Raft log entries as long as the others have a quorum without this peer. */
        FULL
    }
}
