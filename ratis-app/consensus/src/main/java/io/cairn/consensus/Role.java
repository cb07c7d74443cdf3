package io.cairn.consensus;

/** A peer's role in Raft. */
public enum Role {
    LEADER,
    FOLLOWER,
    /** A candidate in an election. Also the role of a peer that has no cluster yet. */
    CANDIDATE,
    /** A learner, which replicates the Raft log but does not vote. Ratis calls it a listener. */
    LISTENER
}
