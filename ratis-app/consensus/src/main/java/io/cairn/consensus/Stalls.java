package io.cairn.consensus;

import java.time.Duration;

/**
 * How long a peer has been waiting for its disk and its apply thread. Reading these values does not access the disk.
 *
 * @param disk how long a pending write to the data directory has made no progress; zero if none is pending
 * @param sync how long the fastest of the last three test syncs took; zero until there have been three
 * @param apply how long the next committed entry has waited to be applied; zero if there is none
 */
public record Stalls(Duration disk, Duration sync, Duration apply) {
    /**
     * The wait after which a disk counts as stalled. It is several times the duration of a sync on an overloaded disk,
     * and shorter than the time that the leader takes to notice an unresponsive follower.
     */
    public static final Duration DISK_WAIT_MAX = Duration.ofSeconds(3);

    /** Returns whether the disk hangs, so that a thread that accesses it now would probably hang too. */
    public boolean isDiskStalled() {
        return disk.compareTo(DISK_WAIT_MAX) >= 0;
    }
}
