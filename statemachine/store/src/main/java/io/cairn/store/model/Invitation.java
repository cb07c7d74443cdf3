package io.cairn.store.model;

import java.util.List;

/**
 * A slot in the cluster for a peer that an operator added. It is kept after the join, to identify the data directory
 * that claimed it, and removed with the member.
 *
 * @param id the id that the peer will have, never 0
 * @param learner whether it was added as a learner, which does not vote until promoted
 * @param claim random id of the data directory that claimed the slot; 0 if unclaimed
 */
public record Invitation(long id, List<String> peerUrls, boolean learner, long claim) {
    public Invitation {
        peerUrls = List.copyOf(peerUrls);
    }

    public Invitation claimedBy(long directory) {
        return new Invitation(id, peerUrls, learner, directory);
    }

    public Invitation at(List<String> urls) {
        return new Invitation(id, urls, learner, claim);
    }
}
