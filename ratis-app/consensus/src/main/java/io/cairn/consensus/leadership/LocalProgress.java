package io.cairn.consensus.leadership;

/** How far this peer has come with its work. Thread-safe. No method blocks or accesses the disk. */
public interface LocalProgress {
    /** The index of the last entry in the Raft log, on disk or not. */
    long lastIndex();

    /** The index of the last entry that is on disk. */
    long flushIndex();

    /** The index of the last entry that is applied. */
    long appliedIndex();

    /** On the leader: the size of the entries that it has appended and not applied yet. */
    long entryBytes();

    /** On a follower: the size of the commands that it has sent to the leader without a response yet. */
    long proposalBytes();

    /** Whether this peer takes no entries for now, because it fetches a snapshot or its disk is full. */
    boolean isCutOff();
}
