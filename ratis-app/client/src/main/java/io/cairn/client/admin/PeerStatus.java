package io.cairn.client.admin;

import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.api.admin.UserDataSize;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The status that a Cairn peer reports. Ids are unsigned.
 *
 * @param id its member id
 * @param leaderId member id of the leader that it knows, 0 for none
 * @param index last entry of its log
 * @param commit last entry that it knows to be committed
 * @param applied last entry applied to its store
 * @param revision the revision of its store
 * @param compactRevision oldest revision that can still be read
 * @param snapshotIndex last entry in its newest snapshot, 0 if it has none
 * @param snapshotAge time since that snapshot was finished, empty if it has none
 * @param raftLog its log on disk; the last index is {@code index}
 * @param raftLogMaxBytes the limit for the log on disk
 * @param lag committed entries that it has not applied yet
 * @param toleratedFailures how many more voters may fail before writes stop; only the leader knows
 * @param ready whether it serves linearizable requests
 * @param reason why it is not ready; empty if it is
 * @param etcdVersion version of the etcd API that it serves
 * @param dbBytes the size of its store on disk
 * @param userData what the logs and the state machine hold
 * @param backupAge age of the newest good scheduled backup known to this peer; empty if there is none
 * @param backupInterval time between scheduled backups; zero if there is no schedule
 * @param backupContinuous whether the schedule archives the Raft log
 * @param backupArchiveAge time since the archive had all acknowledged writes; only a peer that it is read from knows
 * @param transfers snapshots that it is sending or receiving
 * @param activeVersions the active versions that the cluster runs at, as far as this peer has applied the log
 * @param supportedVersions the highest that it can run
 * @param clockSkew how far its clock is ahead of the cluster's time; negative if it is behind, zero if that is not known
 * @param checks the full checks of the members' data; empty while its store is closed
 * @param repairAge time since it repaired its store; present only while the evidence of that repair prevents another
 * @param findings the health rules that it breaks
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
        List<Finding> findings) {
    public PeerStatus {
        findings = List.copyOf(findings);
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

    /**
     * The disk that holds a peer's data directory.
     *
     * @param freeBytes space available to the peer
     * @param totalBytes size of the file system
     * @param reserveBytes space the peer reserves for its log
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
     * @param sending true if this peer sends it, false if it receives it
     * @param peerId member id of the other peer
     * @param index last entry in the snapshot
     * @param bytes the number of bytes that the receiver has, including reused ones
     * @param totalBytes the size of the snapshot
     * @param reusedBytes the reused bytes that the receiver already had and did not fetch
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
     * @param age the age of the last complete one; empty if there is none
     * @param interval the interval between scheduled ones, by this peer's settings; zero if there are none
     * @param incomplete how many have begun since, including one that is running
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
     * @param rule the label of the metric {@code cairn_finding}
     * @param problem phrased to follow the peer's name, unless it concerns the cluster
     * @param overdue present if it concerns the cluster: the age of what is overdue. A peer that lags may not know better, so such a
     *     finding counts only if all ready peers have it, and the lowest age is right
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
                wire.getFindingsList().stream().map(Finding::of).toList());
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
     * What the logs and the state machine hold.
     *
     * @param logs the number of logs that were ever written
     * @param records not counting trimmed ones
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
