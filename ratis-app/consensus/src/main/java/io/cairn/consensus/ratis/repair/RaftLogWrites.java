package io.cairn.consensus.ratis.repair;

import java.io.IOException;

/**
 * Admits appends and install requests one at a time, in the order in which the leader sent them. Thread-safe.
 *
 * <p>Ratis 3.3.0 acknowledges a resent entry while its first copy still waits for fsync. It also adopts the configuration
 * in a request that the network has delayed, and forgets all later ones.
 */
final class RaftLogWrites {
    private boolean writing;
    private long term;
    private long callId;

    /**
     * Call {@link #end} once the request is complete.
     *
     * @param requestCallId rises with each request of a leader
     * @throws IOException to reject the request
     */
    synchronized void begin(long requestTerm, long requestCallId) throws IOException {
        if (writing) {
            throw new IOException("still writing for an earlier request");
        }
        if (requestTerm == term && requestCallId < callId) {
            throw new IOException("overtaken by a later request");
        }
        if (requestTerm >= term) {
            term = requestTerm;
            callId = requestCallId;
        }
        writing = true;
    }

    synchronized void end() {
        writing = false;
    }
}
