package io.cairn.client.concurrency;

import io.cairn.client.CairnException;
import io.cairn.client.Kv.GetResult;

/** Notified of an election's leader. Methods are called one at a time on the observer's thread and may block. */
public interface LeaderListener {
    /**
     * Called when the leader changes, disappears or publishes a new value. Rapid changes are coalesced into the last.
     *
     * @param leader the leader's key and value, as returned by {@link LeaderElections#leader}
     */
    void changed(GetResult leader);

    /** Called when the cluster ends the observation or the client is closed. Not called for transient failures. */
    void ended(CairnException why);
}
