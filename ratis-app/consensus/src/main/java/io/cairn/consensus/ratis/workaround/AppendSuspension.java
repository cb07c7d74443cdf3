package io.cairn.consensus.ratis.workaround;

import java.util.function.LongPredicate;

/**
 * Tracks peers that temporarily accept no entries because they are out of disk space. In Ratis 3.3.0, a follower that
 * cannot write fails every append or shuts down. So the leader sends such a peer only heartbeats; until the leader
 * knows, the peer rejects requests with entries before Ratis sees them. Thread-safe.
 *
 * @param paused tests a Raft id; evaluated for every Raft message
 */
public record AppendSuspension(LongPredicate paused) {
    public boolean isPaused(long peer) {
        return paused.test(peer);
    }
}
