package io.cairn.server.port;

import io.cairn.server.rpc.PeerInfo;

/**
 * Closes streams that require a leader once this peer has had none for a while, so that their clients try another peer.
 */
final class LeaderLoss {
    /** The number of consecutive checks that must find no leader before the streams are closed. */
    private static final int CHECKS = 3;

    private final PeerInfo peer;
    private final OpenStreams streams;
    private volatile boolean lost;
    private int checksWithoutLeader;

    LeaderLoss(PeerInfo peer, OpenStreams streams) {
        this.peer = peer;
        this.streams = streams;
    }

    /**
     * Returns whether to reject streams that require a leader. The result is false during a brief election, and as soon
     * as a leader is known again. Thread-safe.
     */
    boolean isLost() {
        return lost && peer.leaderId() == 0;
    }

    /** Checks for a leader. Call once per election timeout, as etcd does, on one thread. */
    void check() {
        checksWithoutLeader = peer.leaderId() == 0 ? checksWithoutLeader + 1 : 0;
        lost = checksWithoutLeader >= CHECKS;
        if (lost) {
            streams.loseLeader();
        }
    }
}
