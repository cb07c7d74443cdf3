package io.cairn.consensus.raft;

import io.cairn.store.model.EntryId;

/**
 * The last entry that the Raft log may delete. The snapshotter raises it to a snapshot that is durable. Ratis treats the
 * limit as its latest snapshot, which must change only when Ratis asks for one, so it sees a new limit only after
 * {@link #report}. Thread-safe.
 */
public final class PurgeLimit {
    private EntryId limit;
    private volatile EntryId reported;

    public PurgeLimit(EntryId initial) {
        this.limit = initial;
        this.reported = initial;
    }

    /** Raises the limit to the last entry of a snapshot, unless it is already higher. */
    public synchronized void raise(EntryId lastIncluded) {
        if (lastIncluded.index() > limit.index()) {
            limit = lastIncluded;
        }
    }

    /** Makes the current limit the reported one, and returns it. */
    public synchronized EntryId report() {
        reported = limit;
        return limit;
    }

    /** Returns the limit that the Raft log knows. Lock-free. */
    public EntryId reported() {
        return reported;
    }

    /** Sets and reports the entry after which the Raft log continues. The Raft log must be closed. */
    public synchronized void reset(EntryId continuesAfter) {
        limit = continuesAfter;
        reported = continuesAfter;
    }
}
