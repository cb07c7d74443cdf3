package io.cairn.cli.status;

import io.cairn.cli.command.Peers;
import io.cairn.cli.command.Peers.Peer;
import io.cairn.client.CairnClient;
import io.cairn.client.admin.PeerStatus;
import io.cairn.client.admin.Status.Probe;
import io.cairn.client.admin.Status.Probes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Which members reach each other's peer ports.
 *
 * @param probes the probe results, by the member that probed; omits members that do not respond or whose version is too
 *     old to probe
 */
record Connectivity(Map<Peer, Probes> probes) {
    static Connectivity of(CairnClient client, List<Peer> running) {
        return new Connectivity(Peers.successes(
                running, Peers.query(Peers.endpoints(running), client.status().async()::probePeers)));
    }

    /** The members in the configurations of the peers that probed. */
    Set<Long> memberIds() {
        return probes.values().stream()
                .flatMap(found -> found.members().stream())
                .map(Probe::id)
                .collect(Collectors.toSet());
    }

    /** Whether any other member can reach the given member's peer port. */
    boolean isReached(Peer member) {
        return probes.keySet().stream()
                .filter(other -> !other.equals(member))
                .flatMap(other -> probe(other, member).stream())
                .anyMatch(Probe::isSuccess);
    }

    /**
     * Why another member could not reach the given member's peer port, as a clause to append to a message. Reports only
     * the first failure; empty if no probe failed.
     */
    String failureToReach(Peer member) {
        return failures(member).stream()
                .findFirst()
                .map(failure -> "; unreachable from " + failure)
                .orElse("");
    }

    /** Whether every other member that probed can reach the given member's peer port. */
    boolean isReachedByAll(Peer member) {
        return failures(member).isEmpty();
    }

    /** The status that a member gave to another member. */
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
     * The address that the cluster has for a member, if the member now advertises a different address and cannot be
     * reached at the old address.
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
                "runs at " + url + ", but the cluster calls it at " + formerAddress,
                (leaderKnown ? "run" : "once there is a leader, run") + " `cairn member update " + member.label()
                        + " --peer-urls="
                        + url
                        + "` against the leader; if several have moved, update the leader last. That transfers"
                        + " leadership and may time out: repeat it against the new leader");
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
                        "check its --listen-peer-urls, firewalls, and the peers' certificates. If that is"
                                + " no longer its address, see \"Addresses have changed\" in"
                                + " docs/guides/troubleshoot.md"));
    }
}
