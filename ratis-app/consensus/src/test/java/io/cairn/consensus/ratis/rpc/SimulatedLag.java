package io.cairn.consensus.ratis.rpc;

import io.cairn.common.concurrent.Clock;
import io.cairn.consensus.raft.ReplicationState;
import java.time.Duration;

/** Gives the simulation the real, package-private {@link FollowerLag}. Indexes count from 1. */
public final class SimulatedLag {
    private final FollowerLag lag;

    public SimulatedLag(Clock clock, Duration electionTimeout, long lastIndex) {
        lag = new FollowerLag(clock, electionTimeout, lastIndex - 1);
    }

    public void sample(long leaderFlushIndex, long matchIndex) {
        lag.sample(leaderFlushIndex - 1, matchIndex - 1);
    }

    public void responded() {
        lag.responded();
    }

    public long silentMillis() {
        return lag.silence().toMillis();
    }

    public ReplicationState state(long matchIndex) {
        return lag.isSilent() ? ReplicationState.UNREACHABLE : lag.state(matchIndex - 1);
    }
}
