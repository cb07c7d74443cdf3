package io.cairn.consensus.leadership;

/** This peer's progress in writing and applying entries. Thread-safe. No method blocks or accesses the disk. */
public interface LocalProgress {
    /** Returns the index of the last entry in the Raft log, on disk or not. */
    long lastIndex();

    /** Returns the index of the last entry that is on disk. */
    long flushIndex();

    /** Returns the index of the last entry that is applied. */
    long appliedIndex();

    /** Returns the size of the entries that this leader has appended but not yet applied. */
    long entryBytes();

    /** Returns the size of the commands that this follower has sent to the leader and that have no response yet. */
    long proposalBytes();

    /**
     * Returns whether this peer currently accepts no entries, because it is fetching a snapshot or its disk is full.
     */
    boolean isCutOff();
}
