package io.cairn.consensus.bootstrap;

import io.cairn.consensus.directory.Identity;
import io.cairn.protocol.HelloResponse;
import io.cairn.store.model.Configuration;

/**
 * Decides whether a member's response proves that this peer was removed. Ids are never reused, so a committed
 * configuration without this peer is proof, unless it is from before this peer was added.
 *
 * <p>A wrong conclusion would make the directory of a valid member unusable, whereas a late conclusion only keeps a
 * removed peer running. The index of the entry that added this peer is not recorded, so the check uses an upper bound
 * for it.
 *
 * @param joinedBy an index at or after the entry that added this peer
 */
record RemovalCheck(long clusterId, long id, long joinedBy) {
    /**
     * Creates the check for a peer that has joined its cluster. Such a peer is an initial member, has applied the entry
     * that added it, or stored that entry in an earlier run.
     *
     * @param storedIndex the last index of the Raft log before this peer accepted any Raft call
     */
    static RemovalCheck of(Identity identity, long storedIndex, long appliedIndex) {
        boolean initialMember = identity.initialMembers().stream().anyMatch(p -> p.id() == identity.id() && p.voter());
        return new RemovalCheck(
                identity.clusterId(), identity.id(), initialMember ? 0 : Math.max(storedIndex, appliedIndex));
    }

    /**
     * Lowers the bound to the applied index if the applied configuration includes this peer. This is needed because the
     * Raft log can end with entries that were never committed. A configuration without this peer gives no bound, since
     * it may be from before the peer was added or from after its removal.
     */
    RemovalCheck withApplied(Configuration applied, long index) {
        return applied.includes(id) ? new RemovalCheck(clusterId, id, Math.min(index, joinedBy)) : this;
    }

    boolean provesRemoval(HelloResponse response) {
        return response.getClusterId() == clusterId
                && response.getAppliedIndex() >= joinedBy
                && response.getAppliedMembersCount() > 0
                && !response.getAppliedMembersList().contains(id);
    }
}
