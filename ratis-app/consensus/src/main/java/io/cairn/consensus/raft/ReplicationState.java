package io.cairn.consensus.raft;

/**
 * Describes whether a member can accept the next entry, as the leader sees it, and if not, why. Responding to
 * heartbeats is not enough. For example, a member that is receiving a snapshot, or whose disk hangs, responds to
 * heartbeats but contributes nothing to a quorum.
 *
 * <p>The state is about the member's Raft log. It does not show how far the member has applied that log.
 */
public enum ReplicationState {
    /**
     * The member responds, and has acknowledged every entry that was on the leader's disk four election timeouts ago.
     * The leader itself is always in sync.
     */
    IN_SYNC,

    /** The member acknowledges entries, but has fallen further behind than {@link #IN_SYNC} allows. */
    LAGGING,

    /** The member responds to heartbeats and lacks entries, but has acknowledged none for four election timeouts. */
    STALLED,

    /** The leader has purged entries that the member needs, so the member must first install a snapshot. */
    NEEDS_SNAPSHOT,

    /** The member has reported that its disk is full, and is sent no entries. */
    NO_SPACE,

    /** The last heartbeat failed, or the member has not responded to one for four election timeouts. */
    UNREACHABLE,

    /**
     * This peer is not the leader, does not replicate to the member, or has only just begun to. After an election or
     * the addition of a member, a healthy member leaves this state with its first acknowledgement. An unhealthy member
     * leaves it within four election timeouts.
     */
    UNKNOWN;

    /** Returns whether the member can accept the next entry, and therefore counts toward a quorum. */
    public boolean isInSync() {
        return this == IN_SYNC;
    }
}
