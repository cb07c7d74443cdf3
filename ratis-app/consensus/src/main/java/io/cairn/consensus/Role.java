package io.cairn.consensus;

/** A peer's role in Raft. */
public enum Role {
    LEADER,
    FOLLOWER,
    /** Also the role of a peer that has no cluster yet. */
    CANDIDATE,
    /** Replicates the log without a vote. etcd calls it a learner. */
    LISTENER
}
