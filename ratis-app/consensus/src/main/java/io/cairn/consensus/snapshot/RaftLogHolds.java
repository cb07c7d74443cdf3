package io.cairn.consensus.snapshot;

import java.util.List;

/** The peers and archives that need Raft log entries which a snapshot already covers. Thread-safe. */
@FunctionalInterface
public interface RaftLogHolds {

    /**
     * One peer's need for the entries after an index.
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

    /** The active holds; at most one per peer. */
    List<Hold> holds();

    /**
     * Estimates how much longer the Raft log is needed by voters whose previous transfer was outrun by a purge.
     *
     * @return milliseconds, or -1 if there is no such peer
     */
    default long outrunNeedMillis() {
        return -1;
    }
}
