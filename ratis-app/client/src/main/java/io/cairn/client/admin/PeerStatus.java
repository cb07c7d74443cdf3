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
 * The status of a Cairn peer, as returned by {@link Status#peer(String)}. IDs are unsigned.
 *
 * @param name the peer's member name
 * @param id the peer's member ID
 * @param clusterId the cluster's ID
 * @param role the peer's role in Raft
 * @param leaderId the member ID of the leader known to the peer, or 0 for none
 * @param term the peer's Raft term
 * @param index the index of the last entry in the peer's Raft log
 * @param commit the index of the last entry that the peer knows to be committed
 * @param applied the index of the last entry applied to the peer's store
 * @param revision the current revision of the peer's store
 * @param compactRevision the revision of the last compaction, which is the oldest revision that can still be read, or
 *     -1 if the keys were never compacted
 * @param snapshotIndex the index of the last entry in the peer's newest snapshot, or 0 if there is no snapshot
 * @param snapshotAge the time since the newest snapshot was finished, or empty if there is no snapshot
 * @param raftLog the range and size of the peer's Raft log, whose last index is {@code index}
 * @param raftLogMaxBytes the size limit of the Raft log on disk
 * @param lag the number of committed entries that the peer has not applied yet
 * @param toleratedFailures how many more voters may fail before writes stop, counting only voters that are in sync.
 *     Only the leader reports this value.
 * @param ready whether the peer serves linearizable requests
 * @param reason the reason why the peer is not ready, or empty if it is ready
 * @param cairnVersion the version of Cairn that the peer runs
 * @param etcdVersion the version of the etcd API that the peer serves
 * @param dbBytes the size of the peer's store on disk
 * @param userData the amount of data in the logs and the state machine
 * @param disk the usage of the disk that contains the data directory
 * @param backupAge the age of the newest successful scheduled backup known to this peer, or empty if there is none. If
 *     there are several schedules, this value and {@code backupInterval} describe the one that becomes overdue first.
 * @param backupInterval the time between scheduled backups, or zero if there is no schedule
 * @param backupContinuous whether any schedule archives the Raft log
 * @param backupArchiveAge the time since the archive with the largest lag last contained all acknowledged writes. It is
 *     empty until the peer has received a report from each continuous schedule.
 * @param transfers the snapshots that the peer is sending or receiving
 * @param activeVersions the versions that are active in the cluster, as of the last Raft log entry that this peer has
 *     applied
 * @param supportedVersions the highest versions that the peer can run
 * @param clockSkew how far the peer's clock is ahead of the cluster's time. The value is negative if the clock is
 *     behind, and zero if the skew is unknown.
 * @param checks the status of the full checks of the members' data, or empty while the peer's store is closed
 * @param repairAge the time since the peer repaired its store. A peer repairs itself at most once per day, unless an
 *     operator removes its {@code evidence} directory. The value is present only while this limit prevents another
 *     repair.
 * @param findings the health rules that the peer violates
 * @param abstentions the cluster-wide health rules that the peer cannot evaluate. A peer that is not ready may not yet
 *     know the schedule that such a rule checks, for example the backup schedule.
 * @param startup how the peer recovered its state at startup, or empty until it has caught up
 * @param stalls the current delays of the peer's disk and apply thread, or empty if the peer's version does not measure
 *     them
 * @param followers the replication state of each other member, by member ID. Only the leader reports these states.
 * @param zone the peer's {@code --zone}, or empty if it has none
 * @param leaderPriority the peer's {@code --leader-priority}
 * @param learnerLag present on a learner, which has every write that was acknowledged longer ago than this
 * @param topology what the leader concludes from zones and priorities. It has no content on any other peer.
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
        Map<Long, Replication> followers,
        String zone,
        int leaderPriority,
        Optional<Duration> learnerLag,
        Topology topology) {
    public PeerStatus {
        followers = Map.copyOf(followers);
        findings = List.copyOf(findings);
        abstentions = List.copyOf(abstentions);
        transfers = List.copyOf(transfers);
    }

    /** The role of a peer in Raft. */
    public enum Role {
        /** The peer did not report a known role. */
        UNKNOWN,
        /** The leader, which replicates entries to the other members. */
        LEADER,
        /** A voter that receives entries from the leader. */
        FOLLOWER,
        /** A voter that is campaigning to become the leader. */
        CANDIDATE,
        /** A learner, which receives entries but has no vote. */
        LISTENER
    }

    /**
     * The replication state of a member, as the leader sees it. The state shows whether the member can accept the next
     * entry and, if not, why.
     */
    public enum Replication {
        /**
         * The leader has only just begun to replicate to the member, or reported a state that this client does not
         * know.
         */
        UNKNOWN,
        /** The member has acknowledged every entry that the leader had four election timeouts ago. */
        IN_SYNC,
        /** The member acknowledges entries, but lacks some that the leader had four election timeouts ago. */
        LAGGING,
        /** The member responds to heartbeats and is missing entries, but does not acknowledge any. */
        STALLED,
        /** The leader has purged entries that the member needs. */
        NEEDS_SNAPSHOT,
        /** The member's disk is full. */
        NO_SPACE,
        /** The member does not respond to heartbeats. */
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
     * The current delays of a peer's disk and apply thread.
     *
     * @param disk how long a pending write to the data directory has made no progress, or zero if none is pending
     * @param sync how long the fastest of the last three test syncs took
     * @param apply how long the next committed entry has waited to be applied, or zero if there is none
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
     * The usage of the disk that contains a peer's data directory.
     *
     * @param freeBytes the space available to the peer
     * @param totalBytes the size of the file system
     * @param reserveBytes the space that the peer reserves for its Raft log
     * @param level {@code ok}, {@code low}, {@code purging} or {@code refusing}, or empty if the peer does not report a
     *     level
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
     * @param peerId the member ID of the other peer
     * @param index the index of the last entry in the snapshot
     * @param bytes the number of bytes that the receiver has, including reused bytes
     * @param totalBytes the size of the snapshot
     * @param reusedBytes the number of bytes that the receiver already had and did not fetch
     * @param bytesPerSecond the current transfer rate
     * @param eta the estimated remaining time, or empty if it is unknown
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
     * The status of the {@linkplain FullCheck full checks}, as known to one peer.
     *
     * @param age the age of the last complete check, or empty if there is none
     * @param interval the interval between scheduled checks, according to this peer's settings, or zero if no checks
     *     are scheduled
     * @param incomplete the number of checks started since the last complete check, including a running check
     * @param damage a description of known corruption in this peer's store, if the peer is the only member and
     *     therefore cannot repair the store. It is empty otherwise.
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
     * A violated health rule, which needs an operator's attention.
     *
     * @param rule the name of the violated health rule, as in the label of the metric {@code cairn_finding}
     * @param problem a description of the problem, phrased to follow the peer's name unless the finding concerns the
     *     cluster
     * @param advice the recommended action
     * @param overdue the age of the overdue item, which is present only if the finding concerns the cluster. A lagging
     *     peer may have outdated information. Such a finding is therefore valid only if every peer that responds either
     *     reports it or lists the rule in {@code abstentions}. The lowest reported age is the correct one.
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
     * A report on how a peer recovered its state at startup.
     *
     * @param snapshotIndex the index of the last entry in the snapshot that the peer started from, or 0 if there was
     *     none. The snapshot may be the peer's own or another peer's.
     * @param replayedEntries the number of entries that the peer applied until it had caught up
     * @param took the time from opening the data directory until the peer had caught up
     * @param phases the duration of each startup phase, in order and by name, for example {@code store} or
     *     {@code catch_up}.
     */
    public record Startup(long snapshotIndex, long replayedEntries, Duration took, Map<String, Duration> phases) {
        public Startup {
            phases = Collections.unmodifiableMap(new LinkedHashMap<>(phases));
        }

        private static Startup of(io.cairn.api.admin.Startup wire) {
            Map<String, Duration> phases = new LinkedHashMap<>();
            wire.getPhasesList().forEach(phase -> phases.put(phase.getName(), Duration.ofMillis(phase.getTookMs())));
            return new Startup(
                    wire.getSnapshotIndex(), wire.getReplayedEntries(), Duration.ofMillis(wire.getTookMs()), phases);
        }
    }

    /**
     * What the leader concludes from the zones and priorities of the voters.
     *
     * @param successors the IDs of the other voters, with the best successor of the leader first
     * @param preference why a voter with a higher priority does not lead, or empty if there is none
     * @param zoneRisk which zone the quorum depends on, or empty if none does
     */
    public record Topology(List<Long> successors, String preference, String zoneRisk) {
        public Topology {
            successors = List.copyOf(successors);
        }

        private static Topology of(io.cairn.api.admin.Topology wire) {
            return new Topology(wire.getSuccessorsList(), wire.getPreference(), wire.getZoneRisk());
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
                wire.getFollowersList().stream().collect(Collectors.toMap(Follower::getId, Replication::of)),
                wire.getZone(),
                wire.getLeaderPriority(),
                wire.hasLearnerLagMs() ? duration(wire.getLearnerLagMs()) : Optional.empty(),
                Topology.of(wire.getTopology()));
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

    /** Converts milliseconds to a duration. The peer sends a negative number for an absent value. */
    private static Optional<Duration> duration(long millis) {
        return millis < 0 ? Optional.empty() : Optional.of(Duration.ofMillis(millis));
    }

    /**
     * The amount of data in the logs and the state machine.
     *
     * @param logs the number of logs, excluding deleted logs
     * @param records the number of records in all logs, excluding trimmed records
     * @param machineBytes the size of the state machine's own keys, values and timers, and of all idempotency keys
     */
    public record UserData(
            long logs, long records, long recordBytes, long machineKeys, long timers, long machineBytes) {
        /** Returns whether there is no log, and the state machine has neither a key nor a timer. */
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
