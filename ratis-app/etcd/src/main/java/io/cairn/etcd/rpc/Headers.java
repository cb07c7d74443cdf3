package io.cairn.etcd.rpc;

import io.cairn.api.etcd.ResponseHeader;

/** Response headers of this peer. */
public final class Headers {
    private final PeerInfo peer;

    public Headers(PeerInfo peer) {
        this.peer = peer;
    }

    /** @param revision the store's revision, never the requested one; 0 in responses about the cluster */
    public ResponseHeader at(long revision) {
        return ResponseHeader.newBuilder()
                .setClusterId(peer.clusterId())
                .setMemberId(peer.memberId())
                .setRevision(revision)
                .setRaftTerm(peer.term())
                .build();
    }

    /** The header of an operation's response inside a transaction. */
    public static ResponseHeader inside(long revision) {
        return ResponseHeader.newBuilder().setRevision(revision).build();
    }
}
