package io.cairn.consensus.ratis.workaround;

import io.cairn.consensus.Role;
import java.time.Duration;

/** Gives the simulation the package-private methods of the real {@link ElectionTimer}. */
public record SimulatedElectionTimer(ElectionTimer real) {
    public void leaderHeard(long term) {
        real.leaderHeard(term);
    }

    public void granted() {
        real.granted();
    }

    public Duration voteTimeout() {
        return real.voteTimeout();
    }

    /** Returns whether to campaign now. */
    public boolean hasExpired(Role role) {
        return real.poll(role) && real.restartIfExpired();
    }
}
