package io.cairn.server.admin;

import io.cairn.api.admin.CreateSnapshotResponse;
import io.cairn.api.admin.DescribeOverdueResponse;
import io.cairn.api.admin.Disk;
import io.cairn.api.admin.ExplainRaftLogResponse;
import io.cairn.api.admin.FinalizeUpgradeResponse;
import io.cairn.api.admin.Follower;
import io.cairn.api.admin.GapCount;
import io.cairn.api.admin.ListSnapshotsResponse;
import io.cairn.api.admin.ListStandingsResponse;
import io.cairn.api.admin.RaftLogExtent;
import io.cairn.api.admin.RaftLogPart;
import io.cairn.api.admin.Snapshot;
import io.cairn.api.admin.SpareStatus;
import io.cairn.api.admin.Standing;
import io.cairn.api.admin.Startup;
import io.cairn.api.admin.Topology;
import io.cairn.api.admin.Transfer;
import io.cairn.api.admin.UserDataSize;
import io.cairn.api.admin.VersionSet;
import io.cairn.consensus.ApplyGaps;
import io.cairn.consensus.DiskSpace;
import io.cairn.consensus.FollowerStatus;
import io.cairn.consensus.MemberControl.MemberProgress;
import io.cairn.consensus.ReplicaStatus;
import io.cairn.consensus.SnapshotControl;
import io.cairn.consensus.Stalls;
import io.cairn.consensus.StartupPhase;
import io.cairn.consensus.TransferStatus;
import io.cairn.consensus.UpgradeControl;
import io.cairn.store.View;
import io.cairn.store.logs.Overdue;
import io.cairn.store.model.UserDataUsage;
import io.cairn.store.model.Versions;
import io.cairn.store.sessions.IdempotencyKeys;
import io.cairn.store.timer.RestorePause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/** Converts a peer's status to cairn.v1.Admin messages. */
public final class AdminMessages {
    private AdminMessages() {}

    static VersionSet versions(Versions versions) {
        VersionSet.Builder wire = VersionSet.newBuilder().setCluster(versions.cluster());
        Versions.Machine machine = versions.machine();
        if (machine != null) {
            wire.setMachineName(machine.name()).setMachineVersion(machine.version());
        }
        return wire.build();
    }

    static FinalizeUpgradeResponse upgrade(UpgradeControl.Plan plan) {
        return FinalizeUpgradeResponse.newBuilder()
                .setBefore(versions(plan.active()))
                .setAfter(versions(plan.target()))
                .addAllObstacles(plan.obstacles())
                .build();
    }

    public static Disk disk(DiskSpace disk) {
        return Disk.newBuilder()
                .setFreeBytes(disk.freeBytes())
                .setTotalBytes(disk.totalBytes())
                .setReserveBytes(disk.reserveBytes())
                .setLevel(disk.level().name().toLowerCase(Locale.ROOT))
                .build();
    }

    static Startup startup(io.cairn.consensus.Startup startup, Map<StartupPhase, Duration> phases) {
        Startup.Builder wire = Startup.newBuilder()
                .setSnapshotIndex(startup.snapshotIndex())
                .setReplayedEntries(startup.replayedEntries())
                .setTookMs(startup.took().toMillis());
        phases.forEach(
                (phase, took) -> wire.addPhasesBuilder().setName(phase.label()).setTookMs(took.toMillis()));
        return wire.build();
    }

    static io.cairn.api.admin.Stalls stalls(Stalls stalls) {
        return io.cairn.api.admin.Stalls.newBuilder()
                .setDiskMs(stalls.disk().toMillis())
                .setSyncMs(stalls.sync().toMillis())
                .setApplyMs(stalls.apply().toMillis())
                .build();
    }

    static Topology topology(io.cairn.consensus.Topology topology) {
        return Topology.newBuilder()
                .addAllSuccessors(topology.successors())
                .setPreference(topology.preference())
                .setZoneRisk(topology.zoneRisk())
                .setSpansZones(topology.spansZones())
                .build();
    }

    static Follower follower(FollowerStatus follower) {
        Follower.State state = switch (follower.state()) {
            case IN_SYNC -> Follower.State.IN_SYNC;
            case LAGGING -> Follower.State.LAGGING;
            case STALLED -> Follower.State.STALLED;
            case NEEDS_SNAPSHOT -> Follower.State.NEEDS_SNAPSHOT;
            case NO_SPACE -> Follower.State.NO_SPACE;
            case UNREACHABLE -> Follower.State.UNREACHABLE;
            case UNKNOWN -> Follower.State.UNKNOWN;
        };
        return Follower.newBuilder()
                .setId(follower.id())
                .setName(follower.name())
                .setState(state)
                .build();
    }

    public static Transfer transfer(TransferStatus transfer) {
        return Transfer.newBuilder()
                .setSending(transfer.sending())
                .setPeerId(transfer.peer())
                .setPeerName(transfer.peerName())
                .setIndex(transfer.index())
                .setBytes(transfer.bytes())
                .setTotalBytes(transfer.totalBytes())
                .setReusedBytes(transfer.reusedBytes())
                .setBytesPerSecond(transfer.bytesPerSecond())
                .setEtaMs(transfer.etaMillis())
                .build();
    }

    static CreateSnapshotResponse created(SnapshotControl.SnapshotResult created) {
        return CreateSnapshotResponse.newBuilder()
                .setSnapshot(snapshot(created.snapshot()))
                .setTookMicros(created.tookMicros())
                .setMaxApplyDelayMicros(created.gaps().longestMicros())
                .addAllApplyGaps(gaps(created.gaps()))
                .setRaftLogBefore(extent(created.before()))
                .setRaftLogAfter(extent(created.after()))
                .setHeldBy(created.heldBy())
                .build();
    }

    private static List<GapCount> gaps(ApplyGaps gaps) {
        List<GapCount> counts = new ArrayList<>();
        for (int i = 0; i < gaps.counts().size(); i++) {
            boolean bounded = i < ApplyGaps.BOUNDS_MICROS.size();
            counts.add(GapCount.newBuilder()
                    .setUpToMicros(bounded ? ApplyGaps.BOUNDS_MICROS.get(i) : 0)
                    .setCount(gaps.counts().get(i))
                    .build());
        }
        return counts;
    }

    static ListSnapshotsResponse list(List<SnapshotControl.SnapshotMetadata> taken) {
        ListSnapshotsResponse.Builder response = ListSnapshotsResponse.newBuilder();
        taken.forEach(one -> response.addSnapshots(snapshot(one)));
        return response.build();
    }

    static ExplainRaftLogResponse raftLog(List<SnapshotControl.SegmentStatus> parts, long maxBytes) {
        ExplainRaftLogResponse.Builder response =
                ExplainRaftLogResponse.newBuilder().setMaxBytes(maxBytes);
        for (SnapshotControl.SegmentStatus part : parts) {
            response.addParts(RaftLogPart.newBuilder()
                    .setExtent(extent(part.extent()))
                    .setHeldBy(part.heldBy())
                    .setWhy(part.reason()));
        }
        return response.build();
    }

    static ListStandingsResponse standings(List<MemberProgress> standings, long commit) {
        ListStandingsResponse.Builder response =
                ListStandingsResponse.newBuilder().setCommit(commit);
        for (MemberProgress progress : standings) {
            response.addStandings(Standing.newBuilder()
                    .setId(progress.id())
                    .setVoter(progress.voter())
                    .setAnswers(progress.responsive())
                    .setCommit(progress.commit()));
        }
        return response.build();
    }

    private static Snapshot snapshot(SnapshotControl.SnapshotMetadata taken) {
        return Snapshot.newBuilder()
                .setTerm(taken.lastIncluded().term())
                .setIndex(taken.lastIncluded().index())
                .setRevision(taken.revision())
                .setBytes(taken.bytes())
                .setCreatedMs(taken.createdMillis())
                .build();
    }

    private static RaftLogExtent extent(SnapshotControl.RaftLogExtent extent) {
        return RaftLogExtent.newBuilder()
                .setFirstIndex(extent.firstIndex())
                .setLastIndex(extent.lastIndex())
                .setBytes(extent.bytes())
                .build();
    }

    static UserDataSize userData(View view) {
        UserDataUsage usage = view.usage();
        return UserDataSize.newBuilder()
                .setIdempotencyAgeMs(
                        usage.idempotencyBytes() == 0
                                ? 0
                                : IdempotencyKeys.oldestAgeMillis(view.machine().table(), System.currentTimeMillis()))
                .setLogs(usage.logs())
                .setRecords(usage.records())
                .setRecordBytes(usage.recordBytes())
                .setMachineKeys(usage.machineKeys())
                .setTimers(usage.timers())
                .setMachineBytes(usage.machineBytes())
                .setLogQuotaBytes(usage.logBytes())
                .setMachineQuotaBytes(Math.max(0, usage.bytes() - usage.logBytes() - usage.idempotencyBytes()))
                .setIdempotencyQuotaBytes(usage.idempotencyBytes())
                .build();
    }

    static DescribeOverdueResponse overdue(View view, RestorePause pause) {
        Overdue overdue = view.logs().overdue(Math.max(view.timeMillis(), System.currentTimeMillis()));
        return DescribeOverdueResponse.newBuilder()
                .setHoldsExpiry(pause.expiry())
                .setHoldsTimers(pause.timers())
                .setLogs(pause.expiry() ? overdue.logs() : 0)
                .setRecords(pause.expiry() ? overdue.records() : 0)
                .setTimers(pause.timers() ? overdue.timers() : 0)
                .addAllNames(pause.expiry() ? overdue.names() : List.of())
                .build();
    }

    /** @param ownName the name of the peer that reports the status */
    static SpareStatus spares(ReplicaStatus replica, String ownName) {
        var spares = replica.spares();
        SpareStatus.Builder message = SpareStatus.newBuilder()
                .setCount(spares.spares())
                .setTakeoverDueMs(spares.takeoverDue().toMillis())
                .setTakeoverObstacle(spares.takeoverObstacle());
        spares.lastUsedAge().ifPresent(age -> message.setLastUsedAgeMs(age.toMillis()));
        spares.maintenance()
                .forEach((id, age) -> message.putMaintenanceMs(
                        replica.followers().stream()
                                .filter(follower -> follower.id() == id)
                                .map(FollowerStatus::name)
                                .findFirst()
                                .orElse(ownName),
                        age.toMillis()));
        return message.build();
    }
}
