package io.cairn.consensus;

import io.cairn.store.model.Versions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A peer's progress, for operators.
 *
 * @param raftLog the entries on disk and their size, without preallocation
 * @param commit the highest index known to be committed on any peer
 * @param snapshot the newest snapshot; null if there is none
 * @param toleratedFailures how many more voters may fail; -1 unless this peer is the leader
 * @param followers the other members, learners included; empty unless this peer is the leader
 * @param topology has no content unless this peer is the leader
 * @param learnerLag the age of the oldest write that this peer may lack; empty on a voter
 * @param notReady why clients should use another peer, as a clause such as "knows no leader"; empty if it is ready
 * @param snapshotNoSpace why a snapshot that this peer needs does not fit on its disk, as a clause; otherwise empty
 * @param snapshotFailure why this peer keeps failing to fetch a snapshot that it needs, as a clause; otherwise empty
 * @param ownSnapshotFailure why this peer keeps failing to take a snapshot
 * @param active the versions that are active as of the last entry that this peer has applied
 * @param supported the highest versions that this peer can run
 * @param clockSkewMillis how far this peer's clock is ahead of the cluster's time; 0 if that is not known
 * @param clockStallMillis the remaining length of a clock stall, that is, how far the voters' clocks are behind the
 *     time of the last entry; 0 if they are not behind
 * @param startup how this peer recovered its state; null until it has caught up after startup
 */
public record ReplicaStatus(
        SnapshotControl.RaftLogExtent raftLog,
        long commit,
        long applied,
        SnapshotControl.@Nullable SnapshotMetadata snapshot,
        int toleratedFailures,
        List<FollowerStatus> followers,
        SpareStatus spares,
        Topology topology,
        Optional<Duration> learnerLag,
        String notReady,
        DiskSpace disk,
        Stalls stalls,
        List<TransferStatus> transfers,
        String snapshotNoSpace,
        String snapshotFailure,
        Optional<SnapshotFailure> ownSnapshotFailure,
        Versions active,
        Versions supported,
        long clockSkewMillis,
        long clockStallMillis,
        @Nullable Startup startup,
        Map<StartupPhase, Duration> startupPhases) {
    public ReplicaStatus {
        followers = List.copyOf(followers);
        transfers = List.copyOf(transfers);
    }
}
