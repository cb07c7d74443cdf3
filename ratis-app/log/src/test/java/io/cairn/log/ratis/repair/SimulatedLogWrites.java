package io.cairn.log.ratis.repair;

import java.io.IOException;

/** Gives the simulation the real, package-private {@link LogWrites}. */
public final class SimulatedLogWrites {
    private final LogWrites writes = new LogWrites();

    public void begin(long term, long callId) throws IOException {
        writes.begin(term, callId);
    }

    public void end() {
        writes.end();
    }
}
