package io.cairn.consensus.ratis.repair;

import org.apache.ratis.server.RaftServer.Division;

/** Whether a peer hears from a leader. Ratis reports that only for a leader that is in the peer's configuration. */
public final class LeaderContact {
    private LeaderContact() {}

    /** Whether a follower or listener has heard from its leader within the election timeout. Thread-safe. */
    public static boolean isRecent(Division division) {
        RatisInternals internals = RatisInternals.get();
        long timeoutMillis = division.properties().minRpcTimeoutMs();
        return division.getInfo().getLeaderId() != null
                && internals
                        .followerThread(division)
                        .filter(thread -> internals.lastContact(thread).elapsedTimeMs() < timeoutMillis)
                        .isPresent();
    }
}
