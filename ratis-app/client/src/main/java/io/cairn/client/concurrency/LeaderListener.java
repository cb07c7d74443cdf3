package io.cairn.client.concurrency;

import io.cairn.client.CairnException;
import io.cairn.client.Kv.GetResult;

/**
 * A listener that is notified of the leader of an election. Methods are called one at a time on the observer's thread
 * and may block.
 */
public interface LeaderListener {
    /**
     * Called when the leader changes, disappears or publishes a new value. Rapid changes are coalesced, so that only
     * the last one is reported.
     *
     * @param leader the leader's key and value, as returned by {@link LeaderElections#leader}
     */
    void changed(GetResult leader);

    /**
     * Called when the cluster cancels the observation or the client is closed. This method is not called for transient
     * failures.
     */
    void ended(CairnException why);
}
