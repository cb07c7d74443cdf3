package io.cairn.cli.status;

import io.cairn.client.admin.PeerStatus;
import io.cairn.client.admin.PeerStatus.Replication;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Finds out why a member does not keep up. The leader sees only the symptom: a hung disk and a link that drops large
 * frames both look like a member that answers heartbeats and acknowledges nothing. The member knows whether its own disk
 * is to blame, and if it is not, the network is.
 *
 * @param member the member's name
 * @param state what the leader knows of the member
 * @param status the member's own status, given directly or through another member; empty if it gave none
 */
record MemberDiagnosis(String member, Replication state, Optional<PeerStatus> status) {
    /** The leader's finding about a symptom, which this diagnosis replaces. */
    private static final String SYMPTOM = "member_out_of_sync";

    private static final String DISK_LOW = "disk_low";
    private static final String NEEDS_SNAPSHOT = "needs_snapshot";

    /** The findings of a member that explain why it falls behind, and why it is not ready. */
    private static final Set<String> CAUSES = Set.of(
            "disk_stalled", "disk_slow", "apply_stalled", "machine_stalled", "snapshot_no_space", "snapshot_failed");

    /** The member's own findings, followed by the leader's if those do not explain it. */
    List<Finding> findings() {
        return Stream.concat(own(), hasCause() ? Stream.empty() : inferred().stream())
                .toList();
    }

    /** Whether the {@link #findings} say why the member is not ready. */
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
                Optional.of(new Finding(member, DISK_LOW, "has a full disk, and takes no entries", "free disk space"));
            case NEEDS_SNAPSHOT -> Optional.of(needsSnapshot());
            case LAGGING -> Optional.of(link("receives entries too slowly to keep up with the leader"));
            case STALLED -> Optional.of(link("answers the leader's heartbeats, but acknowledges no entries"));
            case UNREACHABLE -> Optional.of(link("is running, but does not answer the leader's heartbeats"));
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
                "takes no entries until it has installed a snapshot" + progress,
                "wait. If the transfer does not end, or starts over, check the member's network link, and raise"
                        + " --transfer-max-rate or --raft-log-max-bytes on the other members");
    }

    private Finding link(String symptom) {
        if (status.flatMap(PeerStatus::stalls).isEmpty()) {
            return new Finding(
                    member,
                    "out_of_sync",
                    symptom,
                    "it does not report on its disk: check the disk, and the member's network link to the leader");
        }
        return new Finding(
                member,
                Finding.NETWORK,
                symptom + ", although its disk works",
                "wait if it has just started. Otherwise check its network link to the leader for low bandwidth,"
                        + " packet loss, and an MTU that drops large packets");
    }
}
