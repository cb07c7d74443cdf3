package io.cairn.cli.status;

import io.cairn.client.admin.PeerStatus;
import io.cairn.client.admin.PeerStatus.Replication;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Determines why a member is falling behind. The leader sees only the symptom. For example, a hung disk and a link that
 * drops large frames both look like a member that responds to heartbeats but acknowledges no entries. The member itself
 * reports whether its disk is the cause. If the disk is healthy, the diagnosis attributes the problem to the network.
 *
 * @param member the member's name
 * @param state what the leader knows of the member
 * @param status the status that the member reported, directly or through another member, or empty if there is none
 */
record MemberDiagnosis(String member, Replication state, Optional<PeerStatus> status) {
    /**
     * The rule with which the leader reports that a member is out of sync. This diagnosis reports the cause instead.
     */
    private static final String SYMPTOM = "member_out_of_sync";

    private static final String DISK_LOW = "disk_low";
    private static final String NEEDS_SNAPSHOT = "needs_snapshot";

    /** The findings of a member that explain why it falls behind, and why it is not ready. */
    private static final Set<String> CAUSES = Set.of(
            "disk_stalled", "disk_slow", "apply_stalled", "machine_stalled", "snapshot_no_space", "snapshot_failed");

    /**
     * Returns the member's own findings. If they do not name a cause, adds a finding inferred from the leader's view.
     */
    List<Finding> findings() {
        return Stream.concat(own(), hasCause() ? Stream.empty() : inferred().stream())
                .toList();
    }

    /** Returns whether the {@link #findings} explain why the member is not ready. */
    boolean explainsUnreadiness() {
        return hasCause() || state == Replication.NEEDS_SNAPSHOT;
    }

    private Stream<Finding> own() {
        return status.stream()
                .flatMap(given -> given.findings().stream())
                .filter(finding ->
                        finding.overdue().isEmpty() && !finding.rule().equals(SYMPTOM))
                .map(finding -> new Finding(member, finding.rule(), finding.problem(), finding.advice()));
    }

    private boolean hasCause() {
        return own().map(Finding::rule)
                .anyMatch(rule -> CAUSES.contains(rule) || (state == Replication.NO_SPACE && rule.equals(DISK_LOW)));
    }

    private Optional<Finding> inferred() {
        return switch (state) {
            case IN_SYNC, UNKNOWN -> Optional.empty();
            case NO_SPACE ->
                Optional.of(
                        new Finding(member, DISK_LOW, "has a full disk and cannot accept entries", "free disk space"));
            case NEEDS_SNAPSHOT -> Optional.of(needsSnapshot());
            case LAGGING -> Optional.of(link("receives entries too slowly to keep up with the leader"));
            case STALLED -> Optional.of(link("responds to the leader's heartbeats, but acknowledges no entries"));
            case UNREACHABLE -> Optional.of(link("is running, but does not respond to the leader's heartbeats"));
        };
    }

    private Finding needsSnapshot() {
        String progress = status.stream()
                .flatMap(given -> given.transfers().stream())
                .filter(transfer -> !transfer.sending())
                .findFirst()
                .map(transfer -> ": " + StatusCommand.transfer(transfer))
                .orElse("");
        return new Finding(
                member,
                NEEDS_SNAPSHOT,
                "cannot accept entries until it has installed a snapshot" + progress,
                "wait for the transfer to complete. If it does not complete or keeps restarting, check the"
                        + " member's network link, and increase --transfer-max-rate or --raft-log-max-bytes on the"
                        + " other members");
    }

    private Finding link(String symptom) {
        if (status.flatMap(PeerStatus::stalls).isEmpty()) {
            return new Finding(
                    member,
                    "out_of_sync",
                    symptom,
                    "check the member's disk and its network link to the leader. The member does not report disk"
                            + " statistics, so either could be the cause");
        }
        return new Finding(
                member,
                Finding.NETWORK,
                symptom + ", although its disk is healthy",
                "if the member has just started, wait for it to catch up. Otherwise, check its network link"
                        + " to the leader for low bandwidth, packet loss, or an MTU mismatch that drops large packets");
    }
}
