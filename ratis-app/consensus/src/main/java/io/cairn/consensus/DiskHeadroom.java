package io.cairn.consensus;

/** Free space on the store's disk. Thread-safe and cheap. */
public interface DiskHeadroom {
    /** Returns whether the store must not grow, because this peer and too many other peers are low on disk space. */
    boolean rejectsWrites();

    /**
     * Returns whether the store is known to have space to grow. After startup on a nearly full disk, neither this nor
     * {@link #rejectsWrites} is true until the leader has decided whether the cluster needs this peer for a majority.
     */
    boolean isSufficient();

    /** Returns whether this peer's free disk space is at the warning level or worse. */
    boolean isLow();

    /**
     * Returns whether a member's disk is full and the cluster does not need that member. The member is not needed if
     * the other members form a majority that responds and has disk space. Only the leader can return true.
     */
    boolean isSpared(long member);
}
