package io.cairn.server.health;

import com.codahale.metrics.MetricRegistry;
import io.cairn.api.admin.BackupScheduleStatus;
import io.cairn.api.admin.Checks;
import io.cairn.api.admin.Finding;
import io.cairn.api.admin.Follower;
import io.cairn.api.admin.MachineHealth;
import io.cairn.api.admin.PeerStatusResponse;
import io.cairn.api.admin.SpareStatus;
import io.cairn.api.admin.VersionSet;
import io.cairn.common.ByteSize;
import io.cairn.common.GoDuration;
import io.cairn.consensus.MemoryPlan;
import io.cairn.consensus.Stalls;
import io.cairn.consensus.snapshot.SnapshotPolicy;
import io.cairn.store.model.ClockStall;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Evaluates the health rules against a peer's status. The thresholds are defined only here: {@code cairn doctor} and
 * the web UI show the findings, and the alerts read them from a metric. Thread-safe.
 */
public final class HealthRules {
    /**
     * The fraction of a limit above which a finding is reported: high enough to avoid false alarms, and low enough to
     * leave time to react.
     */
    private static final double ALMOST = 0.8;

    /**
     * The largest healthy lag, in committed entries. At five times this lag, a peer rejects the writes of its own
     * clients.
     */
    private static final long LAG_MAX = 1000;

    /**
     * The sync time at which a disk counts as slow. Two such syncs in a row take half of the default election timeout.
     */
    private static final Duration SYNC_MAX = Duration.ofMillis(250);

    /**
     * The time after which applying an entry counts as stalled. It is longer than {@link Stalls#DISK_WAIT_MAX}, so that
     * a hung disk is never mistaken for a stuck apply thread.
     */
    private static final Duration APPLY_WAIT_MAX = Duration.ofSeconds(5);

    /** The tolerated clock skew. Cluster time is sampled with a timeout of one second, so it may lag by that much. */
    private static final Duration CLOCK_SKEW_MAX = ClockStall.TOLERANCE;

    /**
     * The number of intervals after which a backup or check is overdue. One backup may fail and be retried, and a
     * member may be down for maintenance during one check.
     */
    private static final int MISSED_MAX = 2;

    /** How far the archive may fall behind. This is longer than an election and a restart of the backup schedule. */
    private static final Duration ARCHIVE_AGE_MAX = Duration.ofMinutes(1);

    /**
     * How long a timer that was dropped before cluster version 7 is reported, unless different code is activated. A day
     * gives an operator time to notice.
     */
    private static final Duration DROPPED_TIMER_AGE_MAX = Duration.ofDays(1);

    /** How long the use of the last spare is reported, unless a spare is added. A day gives an operator time to notice. */
    private static final Duration SPARE_USED_AGE_MAX = Duration.ofDays(1);

    /** How long a takeover may take once it is due. It normally takes about a second. */
    private static final Duration TAKEOVER_MAX = Duration.ofSeconds(30);

    /** How long a member may be under maintenance. This is longer than a typical maintenance window. */
    private static final Duration MAINTENANCE_MAX = Duration.ofHours(6);

    private final GaugeReader gauges;

    /**
     * Creates the rules.
     *
     * @param metrics the registry with the gauges for the data size, the quota and certificate expiry
     */
    public HealthRules(MetricRegistry metrics) {

        this.gauges = new GaugeReader(metrics);
    }

    /** Returns the status with its findings added. */
    public PeerStatusResponse evaluate(PeerStatusResponse status) {
        List<Finding> findings = Stream.of(
                        stalledDisk(status),
                        slowDisk(status),
                        stalledApply(status),
                        clause(Rule.SNAPSHOT_NO_SPACE, status.getSnapshotNoSpace()),
                        clause(Rule.SNAPSHOT_FAILED, status.getSnapshotFailure()),
                        clause(Rule.SNAPSHOTS_FAILING, status.getOwnSnapshotFailure()),
                        outOfSync(status),
                        lag(status),
                        disk(status),
                        raftLog(status),
                        quota(status),
                        clock(status),
                        clockStall(status),
                        certificate("client"),
                        certificate("peer"),
                        tlsReload("client"),
                        tlsReload("peer"),
                        repair(status),
                        corruption(status.getChecks()),
                        suspension(status.getMachine()),
                        stall(status.getMachine()),
                        nondeterminism(status.getMachine()),
                        droppedTimer(status.getMachine()),
                        overdue(status),
                        spareUsed(status.getSpares()),
                        takeover(status.getSpares()),
                        maintenance(status.getSpares()),
                        upgrade(status),
                        check(status.getChecks()),
                        backup(status),
                        archive(status))
                .flatMap(Optional::stream)
                .toList();
        return status.toBuilder()
                .addAllFindings(findings)
                .addAllFindings(TopologyRules.evaluate(status))
                .addAllAbstentions(abstentions(status))
                .build();
    }

    /**
     * Returns the rules that this peer cannot evaluate. A peer that is not ready may have been partitioned before a
     * backup schedule began or the first check finished. It abstains, so that its stale state does not hide what the
     * other peers report as overdue.
     */
    private static List<String> abstentions(PeerStatusResponse status) {
        if (status.getReady()) {
            return List.of();
        }
        List<String> rules = new ArrayList<>();
        if (status.getBackupIntervalMs() == 0) {
            rules.add(Rule.BACKUP_OVERDUE.label());
        }
        if (!status.getBackupContinuous()) {
            rules.add(Rule.ARCHIVE_BEHIND.label());
        }
        if (status.getChecks().getAgeMs() <= 0 && check(status.getChecks()).isEmpty()) {
            rules.add(Rule.CHECK_OVERDUE.label());
        }
        return Collections.unmodifiableList(rules);
    }

    private static Optional<Finding> when(boolean broken, Supplier<Finding> finding) {
        return broken ? Optional.of(finding.get()) : Optional.empty();
    }

    private static Optional<Finding> clause(Rule rule, String problem) {
        return when(!problem.isEmpty(), () -> rule.ofPeer(problem));
    }

    /** Returns whether the peer with this status would hang if it accessed its disk. */
    public static boolean isDiskStalled(PeerStatusResponse status) {
        return status.getStalls().getDiskMs() >= Stalls.DISK_WAIT_MAX.toMillis();
    }

    private static Optional<Finding> stalledDisk(PeerStatusResponse status) {
        return when(
                isDiskStalled(status),
                () -> Rule.DISK_STALLED.ofPeer("has a disk that does not respond: a write has been pending for "
                        + seconds(status.getStalls().getDiskMs())));
    }

    private static Optional<Finding> slowDisk(PeerStatusResponse status) {
        long millis = status.getStalls().getSyncMs();
        return when(
                millis >= SYNC_MAX.toMillis(),
                () -> Rule.DISK_SLOW.ofPeer(
                        "has a slow disk: each sync takes at least " + GoDuration.format(Duration.ofMillis(millis))));
    }

    /**
     * Detects a stuck apply thread. A hung disk and a stalled state machine also block that thread, but they have their
     * own findings.
     */
    private static Optional<Finding> stalledApply(PeerStatusResponse status) {
        long millis = status.getStalls().getApplyMs();
        return when(
                millis >= APPLY_WAIT_MAX.toMillis()
                        && !isDiskStalled(status)
                        && status.getMachine().getStalledIndex() == 0,
                () -> Rule.APPLY_STALLED.ofPeer("has been applying Raft log entry " + (status.getApplied() + 1)
                        + " for " + seconds(millis) + ", although its disk responds"));
    }

    private static Optional<Finding> outOfSync(PeerStatusResponse status) {
        List<String> members = status.getFollowersList().stream()
                .flatMap(follower -> symptom(follower.getState()).map(why -> follower.getName() + " " + why).stream())
                .toList();
        return when(
                !members.isEmpty(),
                () -> Rule.MEMBER_OUT_OF_SYNC.ofPeer(
                        "leads members that are not in sync: " + String.join("; ", members)));
    }

    private static Optional<String> symptom(Follower.State state) {
        return switch (state) {
            case IN_SYNC, UNKNOWN, UNRECOGNIZED -> Optional.empty();
            case LAGGING -> Optional.of("is lagging");
            case STALLED -> Optional.of("acknowledges no entries");
            case NEEDS_SNAPSHOT -> Optional.of("needs a snapshot");
            case NO_SPACE -> Optional.of("has a full disk");
            case UNREACHABLE -> Optional.of("does not respond");
        };
    }

    private static Optional<Finding> lag(PeerStatusResponse status) {
        return when(status.getLag() > LAG_MAX, () -> Rule.LAGGING.ofPeer("is " + status.getLag() + " entries behind"));
    }

    private static Optional<Finding> disk(PeerStatusResponse status) {
        String level = status.getDisk().getLevel();
        return when(
                !level.isEmpty() && !level.equals("ok"),
                () -> Rule.DISK_LOW.ofPeer(
                        "has " + ByteSize.format(status.getDisk().getFreeBytes()) + " left on its disk (level: " + level
                                + ")"));
    }

    private static Optional<Finding> raftLog(PeerStatusResponse status) {
        long limit = status.getRaftLogMaxBytes();
        long stopsAt = SnapshotPolicy.fullBytes(limit, MemoryPlan.SEGMENT_BYTES_MAX);
        return when(
                limit > 0
                        && (status.getRaftLogBytes() > ALMOST * limit
                                || (stopsAt > 0 && status.getRaftLogBytes() >= stopsAt)),
                () -> Rule.RAFT_LOG_ALMOST_FULL.ofPeer("has a Raft log of " + ByteSize.format(status.getRaftLogBytes())
                        + "; the limit is " + ByteSize.format(limit)));
    }

    private Optional<Finding> quota(PeerStatusResponse status) {
        if (isDiskStalled(status)) {
            // Measuring the store could hang.
            return Optional.empty();
        }
        long used = gauges.usedBytes();
        long quota = gauges.quotaBytes();
        return when(quota > 0 && used > ALMOST * quota, () -> QuotaUse.finding(used, quota, status.getUserData()));
    }

    private static Optional<Finding> clock(PeerStatusResponse status) {
        long skew = status.getClockSkewMs();
        return when(
                Math.abs(skew) > CLOCK_SKEW_MAX.toMillis(),
                () -> Rule.CLOCK_SKEWED.ofPeer("has a clock that is " + seconds(Math.abs(skew))
                        + (skew < 0 ? " behind" : " ahead of") + " the cluster's time"));
    }

    private static Optional<Finding> clockStall(PeerStatusResponse status) {
        long behind = status.getStandstillMs();
        return when(
                behind > CLOCK_SKEW_MAX.toMillis(),
                () -> Rule.TIME_STANDS_STILL.ofCluster(
                        "the cluster's time has stalled " + seconds(behind)
                                + " ahead of the clocks, so timers and retention by age are delayed",
                        behind));
    }

    private Optional<Finding> certificate(String port) {
        double days = gauges.certificateDaysLeft(port).orElse(0);
        String expiry = days < 0 ? "has expired" : "expires in " + (long) Math.ceil(days) + " d";
        return when(
                gauges.isCertificateDue(port),
                () -> Rule.CERTIFICATE_EXPIRING.ofPeer(
                        "has a certificate or a trusted CA that " + expiry + ", for its " + port + " port"));
    }

    private Optional<Finding> tlsReload(String port) {
        return when(
                gauges.hasTlsReloadFailed(port),
                () -> Rule.TLS_RELOAD_FAILED.ofPeer("cannot reload a TLS file of its " + port + " port"));
    }

    private static Optional<Finding> repair(PeerStatusResponse status) {
        return when(
                status.hasRepairAgeMs(),
                () -> Rule.REPAIRED.ofPeer("repaired corrupt data " + seconds(status.getRepairAgeMs())
                        + " ago, and will not repair itself again within a day of that"));
    }

    private static Optional<Finding> corruption(Checks checks) {
        return when(
                !checks.getDamage().isEmpty(),
                () -> Rule.DAMAGED.ofPeer(
                        "has corrupt data, and no other member to repair it from: " + checks.getDamage()));
    }

    private static Optional<Finding> check(Checks checks) {
        long age = checks.getAgeMs();
        boolean overdue = age < 0 ? checks.getIncomplete() > MISSED_MAX : age > MISSED_MAX * checks.getIntervalMs();
        String last = age < 0
                ? "there has been no complete check of all data"
                : "the last complete check of all data was " + seconds(age) + " ago";
        return when(
                checks.getIntervalMs() > 0 && overdue,
                () -> Rule.CHECK_OVERDUE.ofCluster(last + scheduled(checks.getIntervalMs()), age));
    }

    private static Optional<Finding> suspension(MachineHealth machine) {
        if (machine.getAwaitsCode()) {
            return Optional.of(Rule.MACHINE_SUSPENDED.ofCluster(
                    "the state machine has not run since the cluster was restored", -1));
        }
        long age = machine.getSuspensionAgeMs();
        return when(
                machine.hasSuspensionAgeMs(),
                () -> Rule.MACHINE_SUSPENDED.ofCluster(
                        "the state machine was suspended " + seconds(age) + " ago", age));
    }

    private static Optional<Finding> stall(MachineHealth machine) {
        return when(
                machine.getStalledIndex() > 0,
                () -> Rule.MACHINE_STALLED.ofPeer(
                        "cannot apply entries, because the state machine has stalled in Raft log entry "
                                + machine.getStalledIndex()));
    }

    private static Optional<Finding> nondeterminism(MachineHealth machine) {
        return when(
                machine.getNondeterministicIndex() > 0,
                () -> Rule.MACHINE_NONDETERMINISTIC.ofPeer(
                        "got a different result from the state machine than another member in Raft log entry "
                                + machine.getNondeterministicIndex()));
    }

    private static Optional<Finding> droppedTimer(MachineHealth machine) {
        long age = machine.getDroppedTimerAgeMs();
        if (machine.getFailedTimers() > 0) {
            return Optional.of(Rule.TIMER_DROPPED.ofCluster(
                    "timers of the state machine have failed and wait for a retry: " + machine.getFailedTimers()
                            + ", the last one " + seconds(age) + " ago",
                    age));
        }
        return when(
                machine.hasDroppedTimerAgeMs() && age < DROPPED_TIMER_AGE_MAX.toMillis(),
                () -> Rule.TIMER_DROPPED.ofCluster(
                        "a timer of the state machine failed " + seconds(age) + " ago, and will not run again", age));
    }

    private static Optional<Finding> overdue(PeerStatusResponse status) {
        return when(
                status.getHoldsOverdue(),
                () -> Rule.OVERDUE_HELD.ofCluster(
                        "retention by age or timers are paused, after a restore or a jump of the only voter's clock",
                        -1));
    }

    private static Optional<Finding> spareUsed(SpareStatus spares) {
        long age = spares.getLastUsedAgeMs();
        return when(
                spares.hasLastUsedAgeMs() && age < SPARE_USED_AGE_MAX.toMillis(),
                () -> Rule.SPARE_USED.ofPeer(
                        "leads a cluster whose last spare replaced a voter " + seconds(age) + " ago"));
    }

    private static Optional<Finding> takeover(SpareStatus spares) {
        return when(
                spares.getTakeoverDueMs() > TAKEOVER_MAX.toMillis(),
                () -> Rule.TAKEOVER_STUCK.ofPeer("has been unable to let a spare take over for "
                        + seconds(spares.getTakeoverDueMs()) + ": " + spares.getTakeoverObstacle()));
    }

    private static Optional<Finding> maintenance(SpareStatus spares) {
        List<String> members = spares.getMaintenanceMsMap().entrySet().stream()
                .filter(mark -> mark.getValue() > MAINTENANCE_MAX.toMillis())
                .map(mark -> mark.getKey() + " for " + seconds(mark.getValue()))
                .sorted()
                .toList();
        return when(
                !members.isEmpty(),
                () -> Rule.MAINTENANCE_FORGOTTEN.ofPeer(
                        "leads members that have been under maintenance for a long time, so no spare replaces them: "
                                + String.join(", ", members)));
    }

    /** The finding counts only if all members report it, so it does not appear during a rolling upgrade. */
    private static Optional<Finding> upgrade(PeerStatusResponse status) {
        VersionSet active = status.getActiveVersions();
        VersionSet supported = status.getSupportedVersions();
        boolean cluster = supported.getCluster() > active.getCluster();
        boolean machine = active.getMachineVersion() > 0 && supported.getMachineVersion() > active.getMachineVersion();
        return when(
                status.getReady() && (cluster || machine),
                () -> Rule.UPGRADE_NOT_FINALIZED.ofCluster(
                        "the upgrade is not finalized: the cluster runs at "
                                + (cluster
                                        ? "cluster version " + active.getCluster() + ", but its members support "
                                                + supported.getCluster()
                                        : "version " + active.getMachineVersion()
                                                + " of the state machine, but its members support "
                                                + supported.getMachineVersion()),
                        -1));
    }

    private static Optional<Finding> backup(PeerStatusResponse status) {
        long age = status.getBackupAgeMs();
        long interval = status.getBackupIntervalMs();
        String last = age < 0 ? "there is no good backup yet" : "the last good backup is " + seconds(age) + " old";
        return when(
                interval > 0 && isOverdue(age, MISSED_MAX * interval),
                () -> Rule.BACKUP_OVERDUE.ofCluster(
                        last
                                + scheduled(interval)
                                + names(
                                        status,
                                        schedule ->
                                                isOverdue(schedule.getAgeMs(), MISSED_MAX * schedule.getIntervalMs())),
                        age));
    }

    private static boolean isOverdue(long ageMillis, long maxMillis) {
        return ageMillis < 0 || ageMillis > maxMillis;
    }

    private static String names(PeerStatusResponse status, Predicate<BackupScheduleStatus> overdue) {
        List<String> names = status.getBackupSchedulesList().stream()
                .filter(overdue)
                .map(BackupScheduleStatus::getName)
                .toList();
        return names.isEmpty() ? "" : " (" + String.join(", ", names) + ")";
    }

    /**
     * Detects an archive that is behind. A peer that has just started does not know the archive's age yet, so the
     * finding counts only if all peers report it.
     */
    private static Optional<Finding> archive(PeerStatusResponse status) {
        long age = status.getBackupArchiveAgeMs();
        String problem = age < 0
                ? "backups are continuous, but no peer that responds knows of an archive"
                : "the archive is " + seconds(age) + " behind";
        return when(
                status.getBackupContinuous() && isOverdue(age, ARCHIVE_AGE_MAX.toMillis()),
                () -> Rule.ARCHIVE_BEHIND.ofCluster(
                        problem
                                + names(
                                        status,
                                        schedule -> schedule.getContinuous()
                                                && isOverdue(schedule.getArchiveAgeMs(), ARCHIVE_AGE_MAX.toMillis())),
                        age));
    }

    private static String scheduled(long intervalMillis) {
        return ", and one is scheduled every " + seconds(intervalMillis);
    }

    private static String seconds(long millis) {
        return GoDuration.format(Duration.ofMillis(millis).truncatedTo(ChronoUnit.SECONDS));
    }
}
