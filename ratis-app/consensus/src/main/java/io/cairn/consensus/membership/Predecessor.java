package io.cairn.consensus.membership;

import io.cairn.consensus.health.ClusterHealth;
import io.cairn.consensus.peer.PeerCalls.PeerRefusalException;
import io.cairn.protocol.InitialMember;
import io.cairn.protocol.Refusal;
import io.cairn.store.model.Configuration;
import io.cairn.store.model.Configuration.Participant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The member that a peer with an empty data directory replaces: the member with the same name or address as that peer.
 * The predecessor stays in the configuration until the joiner has caught up, so a joiner that loses its disk again
 * finds the same predecessor.
 *
 * @param votes whether the member is a voter, or was added as one and lost its disk before it had caught up
 */
record Predecessor(long id, boolean votes) {
    /**
     * Returns the joiner's predecessor; empty if there is none, or it has already been removed.
     *
     * @throws PeerRefusalException if the name and the address point to different members
     */
    static Optional<Predecessor> of(InitialMember joiner, Configuration configuration, MemberTable table) {
        List<Participant> matches = configuration.current().stream()
                .filter(p -> p.id() != joiner.getId() && !isEarlierAttempt(p, joiner, table))
                .filter(p -> hasName(p, joiner, table) || p.address().equals(joiner.getPeerUrl()))
                .toList();
        // A joiner that restarts at a different address may have had its predecessor removed already. A member that
        // matches only the new address must not be removed as a second predecessor.
        boolean moved = configuration
                .address(joiner.getId())
                .filter(address -> !address.equals(joiner.getPeerUrl()))
                .isPresent();
        if (matches.size() > 1 || moved && matches.stream().anyMatch(p -> !hasName(p, joiner, table))) {
            throw unclear(joiner, matches, table);
        }
        return matches.stream().findFirst().map(p -> new Predecessor(p.id(), p.voter() || isInvitedToVote(p, table)));
    }

    /** Returns whether the participant is a replacement at the joiner's address that never finished joining. */
    static boolean isEarlierAttempt(Participant p, InitialMember joiner, MemberTable table) {
        return p.id() != joiner.getId() && p.address().equals(joiner.getPeerUrl()) && isUnfinishedReplacement(p, table);
    }

    /** Returns whether the participant has joined without an invitation, and has not replaced its predecessor yet. */
    private static boolean isUnfinishedReplacement(Participant p, MemberTable table) {
        return !p.voter()
                && table.publishedName(p.id()).isEmpty()
                && table.invitation(p.id()).isEmpty();
    }

    /** Returns the peers that may be catching up to replace this voter, either at its address or at a new address. */
    static List<Participant> rejoining(long voter, ClusterHealth health) {
        MemberTable table = new MemberTable(health.cluster());
        List<Participant> all = health.configuration().current();
        return all.stream()
                .filter(joiner -> isUnfinishedReplacement(joiner, table))
                .filter(joiner -> all.stream()
                        .noneMatch(other -> other.id() != joiner.id()
                                && other.id() != voter
                                && other.address().equals(joiner.address())))
                .toList();
    }

    private static boolean hasName(Participant p, InitialMember joiner, MemberTable table) {
        return table.publishedName(p.id()).equals(joiner.getName());
    }

    private static boolean isInvitedToVote(Participant p, MemberTable table) {
        return table.invitation(p.id()).filter(i -> !i.learner()).isPresent();
    }

    private static PeerRefusalException unclear(InitialMember joiner, List<Participant> matches, MemberTable table) {
        String others = matches.stream()
                .filter(p -> !hasName(p, joiner, table))
                .map(p -> table.label(p.id()))
                .collect(Collectors.joining(" and "));
        // Joiners of all builds give up on TAKEN and show the message.
        return new PeerRefusalException(
                Refusal.Reason.TAKEN,
                "it is unclear which member this peer replaces: its name is " + joiner.getName() + ", but its address "
                        + joiner.getPeerUrl() + " belongs to " + others
                        + "; start it with other --listen-peer-urls and --initial-advertise-peer-urls, or first free"
                        + " the address with `cairn member update` or `cairn member remove`");
    }
}
