package io.cairn.store.model;

import java.util.List;

/**
 * A row of the member table: what a peer published about itself.
 *
 * @param id Raft ID of the peer's data directory, never 0
 * @param name human-readable label; empty until the peer has published it
 */
public record Member(long id, String name, List<String> peerUrls, List<String> clientUrls, boolean voter) {
    public Member {
        peerUrls = List.copyOf(peerUrls);
        clientUrls = List.copyOf(clientUrls);
    }
}
