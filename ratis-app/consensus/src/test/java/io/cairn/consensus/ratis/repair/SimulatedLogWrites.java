package io.cairn.consensus.ratis.repair;

import java.io.IOException;

/** Gives the simulation the real, package-private {@link RaftLogWrites}. */
public final class SimulatedLogWrites {
    private final RaftLogWrites writes = new RaftLogWrites();

    public void begin(long term, long callId) throws IOException {
        writes.begin(term, callId);
    }

    public void end() {
        writes.end();
    }
}
