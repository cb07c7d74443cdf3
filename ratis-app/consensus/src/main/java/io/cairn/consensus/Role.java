package io.cairn.consensus;

/** A peer's role in Raft. */
public enum Role {
    LEADER,
    FOLLOWER,
    /** A candidate in an election. Also the role of a peer that has no cluster yet. */
    CANDIDATE,
    /** Replicates the Raft log without a vote. etcd calls it a learner. */
    LISTENER
}
