package io.cairn.store.model;

import java.util.List;

/**
 * A slot in the cluster for a peer that an operator added. The invitation is kept after the peer has joined, because it
 * identifies the peer's data directory. It is removed together with the member.
 *
 * @param id the ID that the peer will have, never 0
 * @param name the name that the operator gave the member; may be empty. The peer publishes its own name when it joins
 * @param learner whether it was added as a learner, which does not vote until promoted
 * @param claim random ID of the data directory that claimed the slot, or 0 if unclaimed
 */
public record Invitation(long id, String name, List<String> peerUrls, boolean learner, long claim) {
    public Invitation {
        peerUrls = List.copyOf(peerUrls);
    }

    public Invitation claimedBy(long directory) {
        return new Invitation(id, name, peerUrls, learner, directory);
    }

    public Invitation at(List<String> urls) {
        return new Invitation(id, name, urls, learner, claim);
    }
}
