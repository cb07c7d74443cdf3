package io.cairn.cli.status;

import io.cairn.cli.command.Peers.Peer;
import io.cairn.client.admin.PeerStatus;
import io.cairn.client.admin.Status.Probe;
import io.cairn.client.admin.Status.Probes;
import io.cairn.common.ShellWord;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Describes which members can reach each other's peer ports.
 *
 * @param probes the results of each member's calls to all peer ports, keyed by the calling member. Omits members that
 *     do not respond or whose version is too old to probe
 */
record Connectivity(Map<Peer, Probes> probes) {

    /** Returns the IDs of all members in the Raft configurations of the peers that probed. */
    Set<Long> memberIds() {
        return probes.values().stream()
                .flatMap(found -> found.members().stream())
                .map(Probe::id)
                .collect(Collectors.toSet());
    }

    /** Returns whether any other member can reach the given member's peer port. */
    boolean isReached(Peer member) {
        return probes.keySet().stream()
                .filter(other -> !other.equals(member))
                .flatMap(other -> probe(other, member).stream())
                .anyMatch(Probe::isSuccess);
    }

    /**
     * Returns a clause to append to a message, which explains why another member could not reach the given member's
     * peer port. Includes only the first failure, and is empty if no probe failed.
     */
    String failureToReach(Peer member) {
        return failures(member).stream()
                .findFirst()
                .map(failure -> "; unreachable from " + failure)
                .orElse("");
    }

    /** Returns whether every other member that probed can reach the given member's peer port. */
    boolean isReachedByAll(Peer member) {
        return failures(member).isEmpty();
    }

    /** Returns the status that the member reported in response to another member's probe. */
    Optional<PeerStatus> relayedStatus(Peer member) {
        return probes.keySet().stream()
                .flatMap(other -> probe(other, member).flatMap(Probe::status).stream())
                .findFirst();
    }

    boolean hasMovedMembers() {
        return probes.keySet().stream().anyMatch(member -> formerAddress(member).isPresent());
    }

    /** @param leaderKnown whether there is a leader, without which members cannot be changed */
    List<Finding> findings(boolean leaderKnown) {
        List<Finding> findings = new ArrayList<>();
        for (Peer member : probes.keySet()) {
            formerAddress(member)
                    .map(address -> moved(member, address, leaderKnown))
                    .or(() -> unreachable(member))
                    .ifPresent(findings::add);
        }
        return findings;
    }

    private Probes probesOf(Peer member) {
        return Objects.requireNonNull(probes.get(member));
    }

    private Optional<Probe> probe(Peer from, Peer to) {
        return probesOf(from).members().stream()
                .filter(probe -> probe.id() == to.id())
                .findFirst();
    }

    /**
     * Returns the address that the cluster has recorded for a member, if the member now advertises a different address
     * and cannot be reached at the recorded address.
     */
    private Optional<String> formerAddress(Peer member) {
        return probe(member, member)
                .filter(own -> !own.isSuccess() && !isReached(member))
                .map(Probe::address)
                .filter(address -> !probesOf(member).advertisedUrl().endsWith("//" + address));
    }

    private Finding moved(Peer member, String formerAddress, boolean leaderKnown) {
        String url = probesOf(member).advertisedUrl();
        return new Finding(
                member.label(),
                "runs at " + url + ", but the cluster expects it at " + formerAddress,
                (leaderKnown ? "run" : "once there is a leader, run") + " `cairn member update "
                        + ShellWord.of(member.label())
                        + " --peer-urls="
                        + ShellWord.of(url)
                        + "` against the leader. If several members have moved, update the leader last. Updating the"
                        + " leader transfers leadership and may time out. In that case, repeat the command against the"
                        + " new leader");
    }

    private List<String> failures(Peer member) {
        return probes.keySet().stream()
                .filter(other -> !other.equals(member))
                .flatMap(other -> probe(other, member)
                        .filter(probe -> !probe.isSuccess())
                        .map(probe -> other.label() + " at " + probe.address() + " (" + probe.error() + ")")
                        .stream())
                .toList();
    }

    private Optional<Finding> unreachable(Peer member) {
        List<String> failures = failures(member);
        return failures.isEmpty()
                ? Optional.empty()
                : Optional.of(new Finding(
                        member.label(),
                        Finding.NETWORK,
                        "is running, but unreachable from " + String.join(", ", failures),
                        "check its --listen-peer-urls, any firewalls between the peers, and the peers' certificates."
                                + " If the member has moved to a different address, see \"Addresses have changed\" in"
                                + " docs/guides/troubleshoot.md"));
    }
}
