package io.cairn.cli.status;

import io.cairn.client.admin.PeerStatus;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Whether scheduled backups and the shipped log are up to date.
 *
 * @param statuses of the members that responded
 */
record BackupDiagnosis(List<PeerStatus> statuses) {
    /** Allows time for one failed backup to be retried. */
    private static final int MISSED_BACKUPS = 2;

    /** As in the alert CairnShippedLogBehind; it outlasts an election and a restart of the schedule. */
    private static final Duration SHIPPED_LOG_AGE_MAX = Duration.ofMinutes(1);

    private static final Duration NEVER = ChronoUnit.FOREVER.getDuration();

    private static final String UNSCHEDULE = "; if it was stopped on purpose: cairn backup unschedule";

    List<Finding> findings() {
        return Stream.concat(overdueBackup().stream(), laggingLog().stream()).toList();
    }

    /** Uses the lowest reported age, since lagging members may not know of the latest backup. */
    private Optional<Finding> overdueBackup() {
        return statuses.stream()
                .filter(status -> !status.backupInterval().isZero())
                .min(Comparator.comparing(BackupDiagnosis::backupAge))
                .filter(status ->
                        backupAge(status).compareTo(status.backupInterval().multipliedBy(MISSED_BACKUPS)) > 0)
                .map(status -> new Finding(
                        "",
                        lastBackup(status) + ", and one is scheduled every " + Finding.seconds(status.backupInterval()),
                        "check the output of 'cairn backup schedule'" + UNSCHEDULE));
    }

    private static Duration backupAge(PeerStatus status) {
        return status.backupAge().orElse(NEVER);
    }

    private static String lastBackup(PeerStatus status) {
        return status.backupAge()
                .map(age -> "the last good backup is " + Finding.seconds(age) + " old")
                .orElse("there is no good backup yet");
    }

    /** Uses the lowest reported age, since only the peer that the log is read from knows the present one. */
    private Optional<Finding> laggingLog() {
        return statuses.stream()
                .filter(PeerStatus::backupContinuous)
                .map(status -> status.backupLogAge().orElse(NEVER))
                .min(Comparator.naturalOrder())
                .filter(age -> age.compareTo(SHIPPED_LOG_AGE_MAX) > 0)
                .map(age -> new Finding(
                        "",
                        age.equals(NEVER)
                                ? "backups are continuous, but no peer that responds knows of a shipped log"
                                : "the shipped log is " + Finding.seconds(age) + " behind",
                        "check the output of 'cairn backup schedule --continuous'" + UNSCHEDULE));
    }
}
