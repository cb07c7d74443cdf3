package io.cairn.cli.status;

import io.cairn.client.admin.PeerStatus;
import io.cairn.client.admin.PeerStatus.Checks;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What the checks of the members' data have found, and whether they are up to date.
 *
 * @param statuses of the members that responded
 */
record IntegrityDiagnosis(List<PeerStatus> statuses) {
    /** A member may be down for maintenance during one. */
    private static final int MISSED_CHECKS = 2;

    List<Finding> findings() {
        List<Finding> findings = new ArrayList<>();
        for (PeerStatus status : statuses) {
            repair(status).ifPresent(findings::add);
            damage(status).ifPresent(findings::add);
        }
        overdueCheck().ifPresent(findings::add);
        return findings;
    }

    /** Empty if the cluster's version has no checks. */
    Optional<String> lastCheck() {
        return checks().map(IntegrityDiagnosis::describe);
    }

    private static Optional<Finding> repair(PeerStatus status) {
        return status.repairAge()
                .map(
                        age -> new Finding(
                                status.name(),
                                "repaired damaged data " + Finding.seconds(age)
                                        + " ago, and would not do so again within a day",
                                "read evidence/reason in its data directory, and check its disk and memory; then move or delete evidence"));
    }

    private static Optional<Finding> damage(PeerStatus status) {
        return status.checks()
                .map(Checks::damage)
                .filter(damage -> !damage.isEmpty())
                .map(damage -> new Finding(
                        status.name(),
                        "has damaged data, and no other member to repair it from: " + damage,
                        "check its disk and memory, and restore a backup: cairn backup restore --help"));
    }

    private Optional<Finding> overdueCheck() {
        return checks().filter(IntegrityDiagnosis::isOverdue)
                .map(checks -> new Finding(
                        "",
                        describe(checks) + ", and one is scheduled every " + Finding.seconds(checks.interval()),
                        "run `cairn check`, which says why a member does not take part"));
    }

    /** According to the member that has applied the most. */
    private Optional<Checks> checks() {
        return statuses.stream()
                .max(Comparator.comparingLong(PeerStatus::applied))
                .flatMap(PeerStatus::checks);
    }

    private static boolean isOverdue(Checks checks) {
        return !checks.interval().isZero()
                && checks.age()
                        .map(age -> age.compareTo(checks.interval().multipliedBy(MISSED_CHECKS)) > 0)
                        .orElse(checks.incomplete() > MISSED_CHECKS);
    }

    private static String describe(Checks checks) {
        return checks.age()
                .map(age -> "the last complete check of all data was " + Finding.seconds(age) + " ago")
                .orElse("there has been no complete check of all data");
    }
}
