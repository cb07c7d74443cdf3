package io.cairn.consensus.transfer;

import io.cairn.consensus.raft.MemberChanges;
import io.cairn.consensus.raft.ReplicationState;
import io.cairn.store.cluster.ClusterState;
import io.cairn.store.model.Configuration;

/** Distinguishes voters, and members that will vote once they have caught up, from members that remain learners. */
final class FutureVoters {
    private FutureVoters() {}

    /**
     * Returns whether a member votes, or is catching up in order to vote. A new member's invitation states whether it
     * will vote, but a peer that replaces a lost voter has no invitation. A member counts as such a replacement if it
     * has not published its name yet and some voter is unreachable. Call on the leader.
     */
    static boolean includes(long member, MemberChanges leader, ClusterState applied) {
        Configuration configuration = leader.configuration();
        if (configuration.hasVoter(member)) {
            return true;
        }
        boolean hasJoined = applied.members().stream()
                .anyMatch(m -> m.id() == member && !m.name().isEmpty());
        return !hasJoined
                && applied.invitations().stream()
                        .filter(invitation -> invitation.id() == member)
                        .findFirst()
                        .map(invitation -> !invitation.learner())
                        .orElseGet(() -> configuration.current().stream()
                                .anyMatch(
                                        p -> p.voter() && leader.replication(p.id()) == ReplicationState.UNREACHABLE));
    }
}
