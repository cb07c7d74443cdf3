package io.cairn.consensus.snapshot;

import java.util.List;

/**
 * The retention holds of peers and archives that need Raft log entries which a snapshot already covers. Thread-safe.
 */
@FunctionalInterface
public interface RaftLogHolds {

    /**
     * A retention hold on the entries after an index.
     *
     * @param index the last entry that the peer does not need
     * @param holder "transfer" or "archive"
     * @param reason a description for operators
     */
    record Hold(long index, String holder, String reason) {
        public Hold(long index, String reason) {
            this(index, "transfer", reason);
        }
    }

    /** Returns the active holds, at most one per peer. */
    List<Hold> holds();

    /**
     * Estimates how much longer the Raft log is needed by voters whose previous transfer failed to finish before a
     * purge.
     *
     * @return milliseconds, or -1 if there is no such peer
     */
    default long remainingCatchUpMillis() {
        return -1;
    }

    /** Returns whether the cluster has a continuous backup, which may need older entries after an interruption. */
    default boolean isArchived() {
        return false;
    }
}
