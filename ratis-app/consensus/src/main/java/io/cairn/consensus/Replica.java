package io.cairn.consensus;

import io.cairn.consensus.raft.AppliedIndex;
import io.cairn.consensus.raft.RaftState;
import io.cairn.store.snapshot.SnapshotStore;
import java.util.concurrent.CompletableFuture;

/** This peer's copy of the Raft log, for status reports and for services that keep state on the leader. Thread-safe. */
public interface Replica {
    long memberId();

    /** The cluster id; 0 until this peer has a cluster. */
    long clusterId();

    Role role();

    /** The term, the leader, the commit index and the members. */
    RaftState raft();

    /**
     * The id of the leader, which may be this peer; 0 if no leader is known, or if this peer's disk is too full to
     * follow one.
     */
    long followedLeader();

    AppliedIndex appliedIndex();

    /**
     * Confirms with a majority that this peer still leads, and completes with an applied index that covers every
     * acknowledged write. Fails with {@link UnavailableException}.
     */
    CompletableFuture<Long> confirmLeadership();

    /** The term of the last entry before the given term, or 0 unless the last applied entry has the given term. */
    long termBefore(long term);

    /** On the leader: milliseconds since a member last responded; a large number if it never did. */
    long silentMillis(long member);

    /** The cluster's time, in epoch milliseconds; this peer's clock while the cluster's time is unknown. */
    long timeMillis();

    DiskHeadroom disk();

    SnapshotStore snapshotFiles();

    AppliedRaftLog committed();

    /** Never blocks. */
    Stalls stalls();

    /**
     * Returns this peer's status. Reads the disk, so do not call it for every request. While the disk is stalled, it
     * leaves out the size of the Raft log instead.
     */
    ReplicaStatus status();
}
