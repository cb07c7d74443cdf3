package io.cairn.consensus;

import java.time.Duration;

/**
 * What a peer's disk and apply thread are keeping it waiting for. The peer knows this without accessing its disk.
 *
 * @param disk how long a pending write to the data directory has made no progress; zero if none is pending
 * @param sync how long the fastest of the last three test syncs took; zero until there have been three
 * @param apply how long the next committed entry has waited to be applied; zero if there is none
 */
public record Stalls(Duration disk, Duration sync, Duration apply) {
    /** Several times what a sync takes on an overloaded disk, and less than the leader takes to miss a follower. */
    public static final Duration DISK_WAIT_MAX = Duration.ofSeconds(3);

    /** Whether the disk hangs, so that a thread that accesses it now would probably hang too. */
    public boolean isDiskStalled() {
        return disk.compareTo(DISK_WAIT_MAX) >= 0;
    }
}
