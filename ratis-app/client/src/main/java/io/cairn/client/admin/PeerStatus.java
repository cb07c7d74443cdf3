package io.cairn.client.admin;

import io.cairn.api.admin.Follower;
import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.api.admin.UserDataSize;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Collectors;

/**
 * The status that a Cairn peer reports. Ids are unsigned.
 *
 * @param id the peer's member ID
 * @param leaderId the member ID of the leader known to the peer, 0 for none
 * @param index the index of the last entry in the peer's Raft log
 * @param commit the index of the last entry that the peer knows to be committed
 * @param applied the index of the last entry applied to the peer's store
 * @param revision the current revision of the peer's store
 * @param compactRevision oldest revision that can still be read
 * @param snapshotIndex the index of the last entry in the peer's newest snapshot, 0 if there is no snapshot
 * @param snapshotAge time since the newest snapshot was finished, empty if there is no snapshot
 * @param raftLog the entries in the peer's Raft log and their size; the last index is {@code index}
 * @param raftLogMaxBytes the size limit of the Raft log on disk
 * @param lag the number of committed entries that the peer has not applied yet
 * @param toleratedFailures how many more voters may fail before writes stop, counting only those in sync; only the leader knows
 * @param ready whether the peer serves linearizable requests
 * @param reason why the peer is not ready; empty if it is ready
 * @param etcdVersion version of the etcd API that the peer serves
 * @param dbBytes the size of the peer's store on disk
 * @param userData the amount of data in the logs and the state machine
 * @param backupAge age of the newest good scheduled backup known to this peer; empty if there is none
 * @param backupInterval time between scheduled backups; zero if there is no schedule
 * @param backupContinuous whether the schedule archives the Raft log
 * @param backupArchiveAge time since the archive that is furthest behind last held all acknowledged writes; empty until
 *     the peer has had a report from each continuous schedule
 * @param transfers the snapshots that the peer is sending or receiving
 * @param activeVersions the versions that the cluster runs at, as of the last Raft log entry that this peer has applied
 * @param supportedVersions the highest versions that the peer can run
 * @param clockSkew how far the peer's clock is ahead of the cluster's time; negative if it is behind, zero if that is
 *     not known
 * @param checks the status of the full checks of the members' data; empty while the peer's store is closed
 * @param repairAge time since the peer repaired its store; present only while the evidence kept from that repair
 *     prevents another repair
 * @param findings the health rules that the peer violates
 * @param abstentions the rules about the cluster that the peer cannot judge, because it may have missed their schedule
 * @param startup how the peer got its state back when it started; empty until it has caught up
 * @param stalls what the peer's disk and apply thread keep it waiting for; empty if its version does not measure that
 * @param followers whether each other member can take the next entry, by member ID; only the leader knows
 */
public record PeerStatus(
        String name,
        long id,
        long clusterId,
        Role role,
        long leaderId,
        long term,
        long index,
        long commit,
        long applied,
        long revision,
        long compactRevision,
        long snapshotIndex,
        Optional<Duration> snapshotAge,
        RaftLogExtent raftLog,
        long raftLogMaxBytes,
        long lag,
        OptionalInt toleratedFailures,
        boolean ready,
        String reason,
        String cairnVersion,
        String etcdVersion,
        long dbBytes,
        UserData userData,
        Disk disk,
        Optional<Duration> backupAge,
        Duration backupInterval,
        boolean backupContinuous,
        Optional<Duration> backupArchiveAge,
        List<Transfer> transfers,
        VersionInfo activeVersions,
        VersionInfo supportedVersions,
        Duration clockSkew,
        Optional<Checks> checks,
        Optional<Duration> repairAge,
        List<Finding> findings,
        List<String> abstentions,
        Optional<Startup> startup,
        Optional<Stalls> stalls,
        Map<Long, Replication> followers) {
    public PeerStatus {
        followers = Map.copyOf(followers);
        findings = List.copyOf(findings);
        abstentions = List.copyOf(abstentions);
        transfers = List.copyOf(transfers);
    }

    /** Role of a peer in Raft. */
    public enum Role {
        /** The peer did not report a known role. */
        UNKNOWN,
        LEADER,
        FOLLOWER,
        CANDIDATE,
        /** A non-voting follower. */
        LISTENER
    }

    /** Whether a member can take the next entry, as the leader sees it, and if it cannot, why. */
    public enum Replication {
        /** The leader has only just begun to replicate to the member, or reported a state that this client does not know. */
        UNKNOWN,
        /** The member has acknowledged every entry that the leader had four election timeouts ago. */
        IN_SYNC,
        /** The member acknowledges entries, but is further behind than that. */
        LAGGING,
        /** The member answers heartbeats and lacks entries, but acknowledges none. */
        STALLED,
        /** The leader has purged entries that the member needs. */
        NEEDS_SNAPSHOT,
        /** The member's disk is full. */
        NO_SPACE,
        /** The member does not answer heartbeats. */
        UNREACHABLE;

        private static Replication of(Follower wire) {
            return switch (wire.getState()) {
                case IN_SYNC -> IN_SYNC;
                case LAGGING -> LAGGING;
                case STALLED -> STALLED;
                case NEEDS_SNAPSHOT -> NEEDS_SNAPSHOT;
                case NO_SPACE -> NO_SPACE;
                case UNREACHABLE -> UNREACHABLE;
                case UNKNOWN, UNRECOGNIZED -> UNKNOWN;
            };
        }
    }

    /**
     * What a peer's disk and apply thread are keeping it waiting for.
     *
     * @param disk how long a pending write to the data directory has made no progress; zero if none is pending
     * @param sync how long the fastest of the last three test syncs took
     * @param apply how long the next committed entry has waited to be applied; zero if there is none
     */
    public record Stalls(Duration disk, Duration sync, Duration apply) {
        private static Stalls of(io.cairn.api.admin.Stalls wire) {
            return new Stalls(
                    Duration.ofMillis(wire.getDiskMs()),
                    Duration.ofMillis(wire.getSyncMs()),
                    Duration.ofMillis(wire.getApplyMs()));
        }
    }

    /**
     * The disk that holds a peer's data directory.
     *
     * @param freeBytes space available to the peer
     * @param totalBytes size of the file system
     * @param reserveBytes space the peer reserves for its Raft log
     * @param level {@code ok}, {@code low}, {@code purging} or {@code refusing}; empty if not reported
     */
    public record Disk(long freeBytes, long totalBytes, long reserveBytes, String level) {
        private static Disk of(io.cairn.api.admin.Disk wire) {
            return new Disk(wire.getFreeBytes(), wire.getTotalBytes(), wire.getReserveBytes(), wire.getLevel());
        }
    }

    /**
     * A snapshot that is being copied between this peer and another.
     *
     * @param sending true if this peer sends the snapshot, false if it receives the snapshot
     * @param peerId member id of the other peer
     * @param index the index of the last entry in the snapshot
     * @param bytes the number of bytes that the receiver has, including reused bytes
     * @param totalBytes the size of the snapshot
     * @param reusedBytes the number of bytes that the receiver already had and did not fetch
     * @param bytesPerSecond current rate
     * @param eta time left; empty if unknown
     */
    public record Transfer(
            boolean sending,
            long peerId,
            String peerName,
            long index,
            long bytes,
            long totalBytes,
            long reusedBytes,
            long bytesPerSecond,
            Optional<Duration> eta) {
        private static Transfer of(io.cairn.api.admin.Transfer wire) {
            return new Transfer(
                    wire.getSending(),
                    wire.getPeerId(),
                    wire.getPeerName(),
                    wire.getIndex(),
                    wire.getBytes(),
                    wire.getTotalBytes(),
                    wire.getReusedBytes(),
                    wire.getBytesPerSecond(),
                    duration(wire.getEtaMs()));
        }
    }

    /**
     * What a peer knows of the {@linkplain FullCheck full checks}.
     *
     * @param age the age of the last complete check; empty if there is none
     * @param interval the interval between scheduled checks, according to this peer's settings; zero if no checks are
     *     scheduled
     * @param incomplete the number of checks begun since the last complete check, including a running check
     * @param damage what is known to be wrong with this peer's store, if it is the only member and so cannot repair it;
     *     otherwise empty
     */
    public record Checks(Optional<Duration> age, Duration interval, int incomplete, String damage) {
        private static Checks of(io.cairn.api.admin.Checks wire) {
            return new Checks(
                    duration(wire.getAgeMs()),
                    Duration.ofMillis(wire.getIntervalMs()),
                    wire.getIncomplete(),
                    wire.getDamage());
        }
    }

    /**
     * Something that needs an operator's attention.
     *
     * @param rule the name of the violated health rule, as in the label of the metric {@code cairn_finding}
     * @param problem a description of the problem, phrased to follow the peer's name unless the finding concerns the
     *     cluster
     * @param overdue the age of whatever is overdue; present only if the finding concerns the cluster. A lagging peer
     *     may have outdated information, so such a finding counts only if every peer that responds reports it or
     *     abstains, and the lowest age is the correct one
     */
    public record Finding(String rule, String problem, String advice, Optional<Duration> overdue) {
        private static Finding of(io.cairn.api.admin.Finding wire) {
            return new Finding(
                    wire.getRule(),
                    wire.getProblem(),
                    wire.getAdvice(),
                    wire.hasOverdueAgeMs() ? duration(wire.getOverdueAgeMs()) : Optional.empty());
        }
    }

    /**
     * How a peer got its state back when it started.
     *
     * @param snapshotIndex the last entry of the snapshot that it started from, its own or another peer's; 0 if there was none
     * @param replayedEntries the entries that it applied until it had caught up
     * @param took the time from opening the data directory until then
     * @param phases the duration of each phase of the start, in order and by name, for example {@code store} or {@code catch_up}; empty for a peer of version 1.0.0
     */
    public record Startup(long snapshotIndex, long replayedEntries, Duration took, Map<String, Duration> phases) {
        public Startup {
            phases = Collections.unmodifiableMap(new LinkedHashMap<>(phases));
        }

        /** Creates a report without phases. */
        public Startup(long snapshotIndex, long replayedEntries, Duration took) {
            this(snapshotIndex, replayedEntries, took, Map.of());
        }

        private static Startup of(io.cairn.api.admin.Startup wire) {
            Map<String, Duration> phases = new LinkedHashMap<>();
            wire.getPhasesList().forEach(phase -> phases.put(phase.getName(), Duration.ofMillis(phase.getTookMs())));
            return new Startup(
                    wire.getSnapshotIndex(), wire.getReplayedEntries(), Duration.ofMillis(wire.getTookMs()), phases);
        }
    }

    static PeerStatus of(PeerStatusResponse wire) {
        return new PeerStatus(
                wire.getName(),
                wire.getId(),
                wire.getClusterId(),
                role(wire.getRole()),
                wire.getLeaderId(),
                wire.getTerm(),
                wire.getIndex(),
                wire.getCommit(),
                wire.getApplied(),
                wire.getRevision(),
                wire.getCompactRevision(),
                wire.getSnapshotIndex(),
                duration(wire.getSnapshotAgeMs()),
                new RaftLogExtent(wire.getRaftLogStartIndex(), wire.getIndex(), wire.getRaftLogBytes()),
                wire.getRaftLogMaxBytes(),
                wire.getLag(),
                wire.getToleratedFailures() < 0 ? OptionalInt.empty() : OptionalInt.of(wire.getToleratedFailures()),
                wire.getReady(),
                wire.getReason(),
                wire.getCairnVersion(),
                wire.getEtcdVersion(),
                wire.getDbBytes(),
                UserData.of(wire.getUserData()),
                Disk.of(wire.getDisk()),
                duration(wire.getBackupAgeMs()),
                Duration.ofMillis(wire.getBackupIntervalMs()),
                wire.getBackupContinuous(),
                wire.getBackupContinuous() ? duration(wire.getBackupArchiveAgeMs()) : Optional.empty(),
                wire.getTransfersList().stream().map(Transfer::of).toList(),
                VersionInfo.of(wire.getActiveVersions()),
                VersionInfo.of(wire.getSupportedVersions()),
                Duration.ofMillis(wire.getClockSkewMs()),
                wire.hasChecks() ? Optional.of(Checks.of(wire.getChecks())) : Optional.empty(),
                wire.hasRepairAgeMs() ? duration(wire.getRepairAgeMs()) : Optional.empty(),
                wire.getFindingsList().stream().map(Finding::of).toList(),
                wire.getAbstentionsList(),
                wire.hasStartup() ? Optional.of(Startup.of(wire.getStartup())) : Optional.empty(),
                wire.hasStalls() ? Optional.of(Stalls.of(wire.getStalls())) : Optional.empty(),
                wire.getFollowersList().stream().collect(Collectors.toMap(Follower::getId, Replication::of)));
    }

    private static Role role(io.cairn.api.admin.Role wire) {
        return switch (wire) {
            case LEADER -> Role.LEADER;
            case FOLLOWER -> Role.FOLLOWER;
            case CANDIDATE -> Role.CANDIDATE;
            case LISTENER -> Role.LISTENER;
            case ROLE_UNSPECIFIED, UNRECOGNIZED -> Role.UNKNOWN;
        };
    }

    /** The peer sends a negative number for an absent value. */
    private static Optional<Duration> duration(long millis) {
        return millis < 0 ? Optional.empty() : Optional.of(Duration.ofMillis(millis));
    }

    /**
     * The amount of data in the logs and the state machine.
     *
     * @param logs the number of logs that were ever written
     * @param records the number of records in all logs, excluding trimmed records
     * @param machineBytes the size of the state machine's own keys and of its timers
     */
    public record UserData(
            long logs, long records, long recordBytes, long machineKeys, long timers, long machineBytes) {
        /** Whether there is no log, and the state machine has neither a key nor a timer. */
        public boolean isEmpty() {
            return logs == 0 && machineKeys == 0 && timers == 0;
        }

        static UserData of(UserDataSize wire) {
            return new UserData(
                    wire.getLogs(),
                    wire.getRecords(),
                    wire.getRecordBytes(),
                    wire.getMachineKeys(),
                    wire.getTimers(),
                    wire.getMachineBytes());
        }
    }
}
