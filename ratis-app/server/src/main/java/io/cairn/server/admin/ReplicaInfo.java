package io.cairn.server.admin;

import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.api.admin.Role;
import io.cairn.common.Bytes;
import io.cairn.consensus.ConsensusOptions;
import io.cairn.consensus.Replica;
import io.cairn.consensus.ReplicaStatus;
import io.cairn.consensus.SnapshotControl.SnapshotMetadata;
import io.cairn.consensus.SnapshotFailure;
import io.cairn.consensus.directory.RepairEvidence;
import io.cairn.server.rpc.PeerInfo;
import io.cairn.store.cluster.ClusterState;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Reports the Raft replica's status in the terms of the client API.
 *
 * @param serves whether the client port is open
 */
public record ReplicaInfo(
        Replica replica, ConsensusOptions options, BooleanSupplier serves, Supplier<ClusterState> cluster)
        implements PeerInfo {
    @Override
    public long memberId() {
        return replica.memberId();
    }

    @Override
    public long clusterId() {
        return replica.clusterId();
    }

    @Override
    public long term() {
        return replica.raft().term();
    }

    @Override
    public long leaderId() {
        return replica.followedLeader();
    }

    @Override
    public Role role() {
        return switch (replica.role()) {
            case LEADER -> Role.LEADER;
            case FOLLOWER -> Role.FOLLOWER;
            case CANDIDATE -> Role.CANDIDATE;
            case LISTENER -> Role.LISTENER;
        };
    }

    @Override
    public boolean isReadReplica() {
        // A promoted spare changes its role before it loses its mark, so the mark is read first.
        return cluster.get().spareTable().spare(memberId()).isEmpty() && role() == Role.LISTENER;
    }

    @Override
    public boolean ignoresClockJump() {
        return replica.ignoresClockJump();
    }

    @Override
    public void confirmClockJump() {
        replica.confirmClockJump();
    }

    @Override
    public boolean isDiskStalled() {
        return replica.stalls().isDiskStalled();
    }

    @Override
    public PeerStatusResponse status() {
        ReplicaStatus status = replica.status();
        SnapshotMetadata snapshot = status.snapshot();
        String reason = status.notReady().isEmpty() && !serves.getAsBoolean()
                ? "the client port is not open"
                : status.notReady();
        PeerStatusResponse.Builder response = PeerStatusResponse.newBuilder();
        if (!status.stalls().isDiskStalled()) {
            repairAgeMillis().ifPresent(response::setRepairAgeMs);
        }
        Optional.ofNullable(status.startup())
                .map(startup -> AdminMessages.startup(startup, status.startupPhases()))
                .ifPresent(response::setStartup);
        status.learnerLag().ifPresent(lag -> response.setLearnerLagMs(lag.toMillis()));
        return response.setName(options.name())
                .setZone(options.placement().zone())
                .setLeaderPriority(options.placement().leaderPriority())
                .setTopology(AdminMessages.topology(status.topology()))
                .setId(memberId())
                .setClusterId(clusterId())
                .setRole(role())
                .setLeaderId(replica.raft().leader())
                .setTerm(term())
                // The revision comes from memory, so that it does not appear to drop to 0 while the disk hangs.
                .setRevision(cluster.get().revision())
                .setIndex(status.raftLog().lastIndex())
                .setCommit(status.commit())
                .setApplied(status.applied())
                .setLag(Math.max(0, status.commit() - status.applied()))
                .setSnapshotIndex(snapshot == null ? 0 : snapshot.lastIncluded().index())
                .setSnapshotAgeMs(
                        snapshot == null ? -1 : Math.max(0, System.currentTimeMillis() - snapshot.createdMillis()))
                .setRaftLogStartIndex(status.raftLog().firstIndex())
                .setRaftLogBytes(status.raftLog().bytes())
                .setRaftLogMaxBytes(options.snapshots().raftLogMaxBytes())
                .setToleratedFailures(status.toleratedFailures())
                .setReady(reason.isEmpty())
                .setReason(reason)
                .setActiveVersions(AdminMessages.versions(status.active()))
                .setSupportedVersions(AdminMessages.versions(status.supported()))
                .setClockSkewMs(status.clockSkewMillis())
                .setStandstillMs(status.clockStallMillis())
                .setDisk(AdminMessages.disk(status.disk()))
                .addAllTransfers(
                        status.transfers().stream().map(AdminMessages::transfer).toList())
                .setStalls(AdminMessages.stalls(status.stalls()))
                .addAllFollowers(
                        status.followers().stream().map(AdminMessages::follower).toList())
                .setSpares(AdminMessages.spares(status, options.name()))
                .setSnapshotNoSpace(status.snapshotNoSpace())
                .setSnapshotFailure(status.snapshotFailure())
                .setOwnSnapshotFailure(status.ownSnapshotFailure()
                        .map(SnapshotFailure::describe)
                        .orElse(""))
                .setOwnSnapshotFailureCause(status.ownSnapshotFailure()
                        .map(failure -> failure.cause().label())
                        .orElse(""))
                .build();
    }

    private Optional<Long> repairAgeMillis() {
        return RepairEvidence.in(options.dataDir())
                .recentTime()
                .map(time -> Math.max(0, System.currentTimeMillis() - time.toEpochMilli()));
    }

    @Override
    public Bytes sharedSecret() {
        return replica.sharedSecret();
    }
}
