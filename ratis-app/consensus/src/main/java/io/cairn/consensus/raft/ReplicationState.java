package io.cairn.consensus.raft;

/**
 * Whether a member can take the next entry, as the leader sees it, and if it cannot, why. Answering heartbeats is not
 * enough: a member that receives a snapshot, or whose disk hangs, answers them and still adds nothing to a quorum.
 *
 * <p>The state is about the member's Raft log. It says nothing about how far the member has applied that log.
 */
public enum ReplicationState {
    /**
     * The member responds, and has acknowledged every entry that was on the leader's disk four election timeouts ago.
     * The leader itself is always in sync.
     */
    IN_SYNC,

    /** The member acknowledges entries, but has fallen further behind than {@link #IN_SYNC} allows. */
    LAGGING,

    /** The member answers heartbeats and lacks entries, but has acknowledged none for four election timeouts. */
    STALLED,

    /** The leader has purged entries that the member needs, so the member must first install a snapshot. */
    NEEDS_SNAPSHOT,

    /** The member has reported that its disk is full, and is sent no entries. */
    NO_SPACE,

    /** The last heartbeat failed, or the member has not answered one for four election timeouts. */
    UNREACHABLE,

    /**
     * This peer is not the leader, does not replicate to the member, or has only just begun to. After an election or the
     * addition of a member, a healthy member leaves this state with its first acknowledgement, and any other within
     * four election timeouts.
     */
    UNKNOWN;

    /** Whether the member can take the next entry, and so may be counted toward a quorum. */
    public boolean isInSync() {
        return this == IN_SYNC;
    }
}
