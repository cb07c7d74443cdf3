package io.cairn.consensus.node;

import io.cairn.consensus.StartRefusedException;
import java.io.IOException;
import java.util.List;

/** The services that run on a {@link RaftNode}. The node calls them on its startup thread, as startup proceeds. */
public interface Application {
    /** Starts the background work that needs a cluster. Called once this peer is a member of one. */
    void joined();

    /**
     * Returns whether this peer cannot apply its next entry without an operator, who needs the client port to
     * intervene.
     */
    boolean awaitsOperator();

    /** Returns whether the store exceeds this peer's quota. Called on any thread; must not block. */
    boolean exceedsQuota();

    /** Opens the client port. Blocks.
     *
     * @param caughtUp false if no majority is reachable or {@link #awaitsOperator} is true, so that the state may be stale
     * @return the client URLs to publish in the member list
     */
    List<String> serve(boolean caughtUp) throws IOException, StartRefusedException, InterruptedException;
}
