package io.cairn.consensus;

import io.cairn.common.Bytes;
import io.cairn.consensus.raft.AppliedIndex;
import io.cairn.consensus.raft.RaftState;
import io.cairn.store.snapshot.SnapshotStore;
import java.util.concurrent.CompletableFuture;

/** This peer's copy of the Raft log, for status reports and for services that keep state on the leader. Thread-safe. */
public interface Replica {
    long memberId();

    /** Returns the cluster id; 0 until this peer has a cluster. */
    long clusterId();

    Role role();

    /** Returns the term, the leader, the commit index and the members. */
    RaftState raft();

    /**
     * Returns the id of the leader, which may be this peer; 0 if no leader is known, or if this peer's disk is too full
     * to follow one.
     */
    long followedLeader();

    AppliedIndex appliedIndex();

    /**
     * Confirms with a majority that this peer is still the leader, and completes with an applied index that covers
     * every acknowledged write. Fails with {@link UnavailableException}.
     */
    CompletableFuture<Long> confirmLeadership();

    /**
     * Returns the term that precedes the given term in the Raft log. For example, if entries of term 5 directly follow
     * entries of term 3, the result for 5 is 3. Returns 0 unless the last applied entry has the given term.
     */
    long termBefore(long term);

    /** Returns whether this peer leads, and has recently had a response from every other member. */
    boolean hearsAllMembers();

    /** Returns whether this peer leads, and a member has been silent for longer than a restart takes. */
    boolean isDown(long member);

    /** Returns the cluster's time in epoch milliseconds, or this peer's clock while the cluster's time is unknown. */
    long timeMillis();

    /** Returns whether this peer is the only voter, and ignores its clock because it is implausibly far ahead. */
    boolean ignoresClockJump();

    /** Makes the cluster's time follow a clock that {@link #ignoresClockJump} reports. */
    void confirmClockJump();

    DiskHeadroom disk();

    SnapshotStore snapshotFiles();

    AppliedRaftLog committed();

    /** Returns how long this peer has been waiting for its disk and its apply thread. Never blocks. */
    Stalls stalls();

    /**
     * Returns this peer's status. Reads the disk, so do not call it for every request. While the disk is stalled, the
     * status omits the size of the Raft log, so that the call does not hang.
     */
    ReplicaStatus status();

    /**
     * Returns a random value that the leader shares with the running members. It is in no file, so no backup reveals it. A
     * peer has a value of its own until the leader has reached it, and all values are lost when all peers stop.
     */
    Bytes sharedSecret();
}
